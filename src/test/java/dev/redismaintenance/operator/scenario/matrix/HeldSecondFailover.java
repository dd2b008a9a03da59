package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Blocks the operator just before it requests the failover of a second shard. The test causes the failure meanwhile, so
 * the operator's request rests on facts from before the failure.
 */
final class HeldSecondFailover {
    /** The replicas that the operator has chosen to promote in the first and in the second shard. */
    record Replicas(String first, String second) {}

    private final ClusterUnderTraffic trial;
    private final CompletableFuture<String> first = new CompletableFuture<>();
    private final CompletableFuture<String> second = new CompletableFuture<>();
    private final CompletableFuture<Boolean> send = new CompletableFuture<>();

    HeldSecondFailover(ClusterUnderTraffic trial) {
        this.trial = trial;
    }

    Servers around(Servers real) {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, args) -> {
                    if (method.getName().equals("failover") && isHeld((Endpoint) args[0]) && !send.get()) {
                        return null;
                    }
                    try {
                        return method.invoke(real, args);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private boolean isHeld(Endpoint endpoint) {
        if (second.isDone()) {
            return false;
        }
        String replica = trial.podAt(endpoint.host());
        first.complete(replica);
        return trial.shardOf(replica) != trial.shardOf(first.join()) && second.complete(replica);
    }

    Replicas await() {
        String held = second.orTimeout(ClusterUnderTraffic.PATIENCE.toSeconds(), TimeUnit.SECONDS)
                .join();
        return new Replicas(first.join(), held);
    }

    /** Lets the operator's blocked {@code CLUSTER FAILOVER} reach the server. */
    void release() {
        send.complete(true);
    }

    /** Discards the operator's blocked {@code CLUSTER FAILOVER}, as if the operator had died before sending it. */
    void drop() {
        send.complete(false);
    }
}
