// @ts-check
// ioredis or node-redis, as the first argument says; README.md describes the settings and the output.
const { setTimeout: sleep } = require('node:timers/promises');

const { SEEDS = '', KEY = '', CHANNEL = '', SCRIPT = '' } = process.env;
const recommended = process.env.RECOMMENDED === 'true';

/** @type {(workload: string, result: string, detail: unknown) => void} */
const report = (workload, result, detail) => console.log(`${Date.now()} ${workload} ${result} ${String(detail).replace(/\s+/g, ' ')}`);

/** @type {(error: unknown) => void} */
const reportConnection = error => report('connection', 'error', error);

/** @type {(workload: string, request: (n: string) => Promise<unknown>) => Promise<never>} */
async function repeat(workload, request) {
  for (let n = 0; ; n++) {
    await request(String(n)).then(() => report(workload, 'ok', n), error => report(workload, 'error', error));
    await sleep(100);
  }
}

async function ioredis() {
  const { Cluster } = require('ioredis');
  const seeds = SEEDS.split(',').map(host => ({ host, port: 6379 }));
  const options = recommended ? { slotsRefreshInterval: 2000, redisOptions: { connectTimeout: 500 } } : {};
  const client = new Cluster(seeds, options).on('error', reportConnection);
  await client.ping();
  repeat('write', n => client.rpush(KEY, n));

  const [sha] = await Promise.all(client.nodes('all').map(node => node.script('LOAD', SCRIPT)));
  repeat('script', () => (recommended ? client.eval(SCRIPT, 1, KEY) : client.evalsha(String(sha), 1, KEY)));

  const subscriber = new Cluster(seeds, { ...options, shardedSubscribers: true }).on('error', reportConnection);
  await subscriber.on('smessage', (_, message) => report('message', 'ok', message)).ssubscribe(CHANNEL);
}

async function nodeRedis() {
  const { createCluster } = require('redis');
  const rootNodes = SEEDS.split(',').map(host => ({ url: `redis://${host}:6379` }));
  const defaults = recommended ? { socket: { connectTimeout: 1000 } } : {};
  const connect = () => createCluster({ rootNodes, defaults }).on('error', reportConnection).connect();
  const client = await connect();
  repeat('write', n => client.rPush(KEY, n));

  const nodes = [...client.masters, ...client.replicas];
  const [sha] = await Promise.all(nodes.map(async node => (await client.nodeClient(node)).scriptLoad(SCRIPT)));
  repeat('script', () => (recommended ? client.eval(SCRIPT, { keys: [KEY] }) : client.evalSha(sha, { keys: [KEY] })));

  await (await connect()).sSubscribe(CHANNEL, message => report('message', 'ok', message));
}

// An application would end here. The program goes on, so that the table shows what the other workloads do.
process.on('uncaughtException', error => report('crash', 'error', error));
(process.argv[2] === 'ioredis' ? ioredis : nodeRedis)();
