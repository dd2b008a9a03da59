import java.util.stream.Collectors;
import java.util.stream.Stream;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisShardedPubSub;
import redis.clients.jedis.RedisClusterClient;

/** Jedis leaves it to the application to subscribe again, and has no script helper. */
public class JedisClient {
    public static void main(String[] args) {
        RedisClusterClient client = connect();
        Workload.repeat("write", n -> client.rpush(Workload.KEY, n));

        String sha = client.scriptLoad(Workload.SCRIPT);
        Workload.repeat("script", Workload.RECOMMENDED
                ? n -> client.eval(Workload.SCRIPT, 1, Workload.KEY)
                : n -> client.evalsha(sha, 1, Workload.KEY));

        RedisClusterClient subscriber = connect();
        Workload.repeat("subscribe", n -> {
            if (Workload.RECOMMENDED) {
                subscriber.refreshClusterTopology();
            }
            subscriber.ssubscribe(new JedisShardedPubSub() {
                @Override
                public void onSMessage(String channel, String message) {
                    Workload.report("message", "ok", message);
                }
            }, Workload.CHANNEL);
        });
    }

    private static RedisClusterClient connect() {
        return RedisClusterClient.create(Stream.of(Workload.SEEDS).map(host -> new HostAndPort(host, 6379)).collect(Collectors.toSet()));
    }
}
