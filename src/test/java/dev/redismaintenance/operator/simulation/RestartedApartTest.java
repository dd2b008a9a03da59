package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The operator finds the pods of a cluster that restart together at new addresses and have different controllers. */
class RestartedApartTest {
    private static final Listening SERVER = new Listening(Optional.of(6379), false, "--port 6379", true);
    private final World world = new World(Topology.of(3, 1, 0)).healing();
    private final String before = world.state();

    static Stream<Function<String, Reach.Controller>> controllers() {
        return Stream.of(
                pod -> new Reach.Controller("StatefulSet", "shard-" + Integer.parseInt(pod.substring(6)) % 3, true),
                pod -> new Reach.Controller("StatefulSet", pod.compareTo("cache-3") < 0 ? "leader" : "follower", true),
                pod -> new Reach.Controller("Deployment", pod, false));
    }

    @ParameterizedTest
    @MethodSource("controllers")
    void before_a_maintenance(Function<String, Reach.Controller> controller) {
        world.pods.cutPower();
        MaintenanceLoop operator = world.operator(new CallCounter(0), keptBy(controller));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        assertEquals(0, world.cluster.slots("cache-1").count(), "its replica has taken over");
        assertEquals(5461, world.cluster.slots("cache-4").count());
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }

    @ParameterizedTest
    @MethodSource("controllers")
    void during_a_maintenance(Function<String, Reach.Controller> controller) {
        MaintenanceLoop operator = world.operator(new CallCounter(0), keptBy(controller));
        world.kubernetes.apply("patch", "cache-1", spec -> {});
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.pods.cutPower();
        world.until(operator, "noticed", () -> !world.ready("patch").startsWith("True"));
        world.untilReady(operator, "patch", Reason.InMaintenance);
        world.kubernetes.delete("patch");
        world.until(operator, "gone", () -> world.kubernetes.get("patch").isEmpty());
        assertEquals(before, world.state());
    }

    private Kubernetes keptBy(Function<String, Reach.Controller> controller) {
        Class<?>[] port = {Kubernetes.class};
        return (Kubernetes) Proxy.newProxyInstance(Kubernetes.class.getClassLoader(), port, (proxy, method, args) -> {
            try {
                Object result = method.invoke(world.kubernetes, args);
                return method.getName().equals("pods")
                        ? ((List<?>) result)
                                .stream()
                                        .map(PodFacts.class::cast)
                                        .map(pod -> keptBy(pod, controller.apply(pod.name())))
                                        .toList()
                        : result;
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        });
    }

    private static PodFacts keptBy(PodFacts p, Reach.Controller controller) {
        Reach reach = new Reach(p.reach().ips(), Optional.of(controller), SERVER);
        return new PodFacts(
                p.name(),
                p.uid(),
                p.ip(),
                p.kubernetesNode(),
                p.zone(),
                p.nodeClosed(),
                p.running(),
                p.ready(),
                p.terminating(),
                p.volumes(),
                p.mark(),
                p.memoryLimit(),
                p.connection(),
                p.inService(),
                reach,
                p.revision(),
                p.sideCars());
    }
}
