package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.args.ClientPauseMode;

/**
 * Prolongs the operator's next {@code CLUSTER FAILOVER}, which otherwise takes milliseconds, by pausing the replica. A
 * paused replica does not apply the replication stream, so it does not reach the offset of its primary. The primary
 * blocks its clients meanwhile.
 */
final class HeldHandover {
    /** The servers give up a manual failover after five seconds. */
    private static final int PAUSE_MILLIS = 4000;

    private final ClusterUnderTraffic trial;
    private final CompletableFuture<String> replica = new CompletableFuture<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private volatile boolean armed;

    HeldHandover(ClusterUnderTraffic trial) {
        this.trial = trial;
    }

    void arm() {
        armed = true;
    }

    Servers around(Servers real) {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, args) -> {
                    if (armed && method.getName().equals("failover")) {
                        armed = false;
                        hold(real, (Endpoint) args[0]);
                        return null;
                    }
                    try {
                        return method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private void hold(Servers real, Endpoint endpoint) throws Exception {
        String pod = trial.podAt(endpoint.host());
        String primary = trial.primaryOf(ClusterUnderTraffic.SOURCE_SHARD).orElseThrow();
        trial.ask(pod, jedis -> jedis.clientPause(PAUSE_MILLIS, ClientPauseMode.WRITE));
        trial.ask(
                primary,
                jedis -> jedis.set(SlotKeys.in(SlotKeys.SLOTS * 3 / (2 * trial.setup.primaries()), "lag"), "1"));
        real.failover(endpoint);
        replica.complete(pod);
        released.await();
    }

    /** Returns the replica that was asked to take over. */
    String awaitReplica() {
        return replica.orTimeout(ClusterUnderTraffic.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
    }

    /** Unblocks the operator, whose {@code CLUSTER FAILOVER} call this class has kept from returning. */
    void release() {
        released.countDown();
    }
}
