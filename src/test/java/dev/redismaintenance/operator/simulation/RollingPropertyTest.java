package dev.redismaintenance.operator.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.EvictPods;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.loop.MaintenanceLoop;
import dev.redismaintenance.operator.simulation.world.ReleasedPods;
import dev.redismaintenance.operator.simulation.world.SafeStepSearch;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Puts every worker of a random cluster into maintenance, one after another. During each maintenance, the worker's pods
 * stay, are drained, or are restarted. The cluster must always survive the loss of all workers that the operator has
 * allowed to go down: a majority of the primaries and a copy of each shard must run elsewhere.
 */
class RollingPropertyTest {
    private static final Seeds SEEDS = Seeds.from(20261223L, 120, 20261307L, 338607759L);
    private static final int TURNS = 1500;
    /**
     * The largest cluster, in pods, for which the test searches exhaustively for safe steps that free a worker. The
     * search would take too long for a larger cluster.
     */
    private static final int SMALL = 7;

    private final AtomicInteger released = new AtomicInteger();
    private final AtomicInteger refused = new AtomicInteger();

    @Test
    void every_machine_is_released_unless_no_order_of_safe_steps_leads_there() {
        SEEDS.forAll(seed -> new Case(seed).roll());
        assertTrue(released.get() > 2 * refused.get(), released + " released, " + refused + " refused");
    }

    private final class Case {
        private final Random random;
        private final World world;
        private final List<String> machines;
        private final Set<String> bound = new TreeSet<>();
        private final MaintenanceLoop operator;
        private final String topology;

        Case(long seed) {
            random = new Random(seed);
            List<Integer> replicas = IntStream.range(0, oneIn(8) ? 4 + random.nextInt(9) : 1 + random.nextInt(4))
                    .mapToObj(i -> random.nextInt(3))
                    .toList();
            Topology placed = Topology.of(replicas, random.nextInt(5) / 4);
            int count = 3 + random.nextInt(6);
            boolean together = oneIn(4);
            for (String pod : new ArrayList<>(placed.pods())) {
                placed = placed.onMachine("worker-" + (together ? 0 : random.nextInt(count)), pod);
            }
            topology = placed.toString();
            world = new World(placed, Flavour.values()[random.nextInt(4)], oneIn(3) ? Timing.SLOW : Timing.PROMPT);
            machines = IntStream.range(0, count).mapToObj(i -> "worker-" + i).toList();
            machines.forEach(world.pods.scheduler()::add);
            if (oneIn(4)) {
                for (String pod : placed.pods()) {
                    if (oneIn(2)) {
                        bound.add(pod);
                        world.pods.scheduler().bind(pod, world.pods.machineOf(pod));
                    }
                }
            }
            world.eachSecond(this::copies);
            operator = world.operator(new CallCounter(0));
        }

        private boolean oneIn(int n) {
            return random.nextInt(n) == 0;
        }

        private List<String> on(String machine) {
            return world.pods.all().stream()
                    .filter(p -> p.kubernetesNode().filter(machine::equals).isPresent())
                    .map(PodFacts::name)
                    .toList();
        }

        /**
         * Checks that each shard would keep a copy if all pods stopped that the operator has allowed to stop. The check
         * reads the true state of the servers.
         */
        private void copies() {
            List<String> gone = ReleasedPods.pods(world);
            for (String pod : gone.isEmpty() ? List.<String>of() : world.topology.pods()) {
                boolean copy = world.cluster.slots(pod).isEmpty()
                        || !gone.contains(pod)
                        || world.topology.pods().stream()
                                .anyMatch(other -> !gone.contains(other)
                                        && world.cluster.up(other)
                                        && world.cluster.role(other) == Role.REPLICA
                                        && world.cluster
                                                .primaryOf(other)
                                                .filter(pod::equals)
                                                .isPresent());
                assertTrue(
                        copy,
                        () -> pod + " is on a released machine, and its shard has no copy elsewhere\n"
                                + world.cluster.placement());
            }
        }

        void roll() {
            boolean cordoned = oneIn(4);
            machines.stream().filter(m -> cordoned).forEach(world.pods::cordon);
            for (String machine : machines) {
                List<String> there = on(machine);
                EvictPods evict = oneIn(3) ? EvictPods.Always : EvictPods.WhenNeeded;
                if (cordoned) {
                    // The person who cordoned all workers uncordons all of them except the next worker to be serviced.
                    machines.stream().filter(m -> !m.equals(machine)).forEach(world.pods::uncordon);
                }
                world.kubernetes.apply("patch", null, spec -> {
                    spec.setNodeName(machine);
                    spec.setEvictPods(evict);
                });
                int turns = 0;
                while (turns++ < TURNS && !world.ready("patch").equals("True " + Reason.InMaintenance) && !refused()) {
                    world.turn(operator);
                }
                boolean in = world.ready("patch").equals("True " + Reason.InMaintenance);
                (in ? released : refused).incrementAndGet();
                assertTrue(
                        in || refused(),
                        () -> machine + " came to no end: " + world.ready("patch") + " " + world.message("patch") + "\n"
                                + topology);
                if (in) {
                    assertFalse(
                            evict == EvictPods.Always && !on(machine).isEmpty(),
                            () -> on(machine) + " are left on " + machine);
                    serviced(machine);
                } else {
                    assertEquals(there, on(machine), world.message("patch"));
                    assertTrue(
                            world.topology.pods().size() > SMALL || !SafeStepSearch.exists(asItIs(), there, bound),
                            () -> machine + " with " + there + " could be released, and is refused: "
                                    + world.message("patch") + "\n" + topology + "\n" + world.cluster.placement());
                }
                if (cordoned) {
                    // The person uncordons the worker, because pods whose volume is on that worker could not return
                    // otherwise.
                    world.pods.uncordon(machine);
                }
                world.kubernetes.delete("patch");
                world.until(operator, "gone", () -> world.kubernetes.names().isEmpty());
                for (int i = 0; i < 10; i++) {
                    world.pass();
                }
            }
        }

        private boolean refused() {
            return world.stalled("patch") && world.kubernetes.names().size() == 1;
        }

        /** Returns the shards and spare nodes as the simulated servers have them now. */
        private Topology asItIs() {
            List<List<String>> shards = new ArrayList<>();
            List<String> spares = new ArrayList<>();
            for (String pod : world.topology.pods()) {
                if (world.cluster.role(pod) == Role.PRIMARY
                        && !world.cluster.slots(pod).isEmpty()) {
                    List<String> shard = new ArrayList<>(List.of(pod));
                    world.topology.pods().stream()
                            .filter(r -> world.cluster.role(r) == Role.REPLICA
                                    && world.cluster
                                            .primaryOf(r)
                                            .filter(pod::equals)
                                            .isPresent())
                            .forEach(shard::add);
                    shards.add(shard);
                } else if (world.cluster.role(pod) == Role.PRIMARY) {
                    spares.add(pod);
                }
            }
            return new Topology(shards, spares, world.topology.machines(), world.topology.zones());
        }

        /** Reboots or drains a worker whose maintenance is Ready, as a person would. */
        private void serviced(String machine) {
            int how = random.nextInt(3);
            for (String pod : on(machine)) {
                if (how == 0) {
                    world.pods.scheduler().evict(pod);
                } else if (how == 1) {
                    world.service(pod);
                }
            }
            for (int i = 0; i < 10; i++) {
                world.turn(operator);
            }
        }
    }
}
