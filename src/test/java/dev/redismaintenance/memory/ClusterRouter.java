package dev.redismaintenance.memory;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Routes each call of the operator to the simulated cluster that has the address. A command that names servers of two
 * clusters fails the test.
 */
public final class ClusterRouter {
    private final List<InMemoryCluster> clusters;

    public ClusterRouter(List<InMemoryCluster> clusters) {
        this.clusters = List.copyOf(clusters);
    }

    public Servers servers() {
        return route(Servers.class, cluster -> cluster);
    }

    public SlotWork slotWork(Function<InMemoryCluster, SlotWork> workOf) {
        return route(SlotWork.class, workOf);
    }

    private <T> T route(Class<T> type, Function<InMemoryCluster, T> target) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return method.invoke(target.apply(addressed(method, arguments)), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    private InMemoryCluster addressed(Method method, Object[] arguments) {
        List<String> hosts = Stream.ofNullable(arguments)
                .flatMap(Stream::of)
                .flatMap(ClusterRouter::hosts)
                .toList();
        List<InMemoryCluster> named = clusters.stream()
                .filter(cluster -> hosts.stream().anyMatch(cluster::hasAddress))
                .toList();
        if (named.size() != 1) {
            throw new AssertionError(method.getName() + " names servers of " + named.size() + " clusters: " + hosts);
        }
        return named.get(0);
    }

    private static Stream<String> hosts(Object argument) {
        if (argument instanceof Endpoint server) {
            return Stream.of(server.host());
        }
        if (argument instanceof SlotWork.Order order) {
            return Stream.concat(Stream.of(order.source(), order.target()), order.witnesses().stream())
                    .map(Endpoint::host);
        }
        // The operator passes the address for CLUSTER MEET as a plain string.
        return argument instanceof String text ? Stream.of(text) : Stream.empty();
    }
}
