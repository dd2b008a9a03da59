package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Maintenance;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.tier.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * What holds for every cluster and every request. A failing case prints its seed; {@code -Dproperties.seed=<seed>} runs that
 * one alone, {@code -Dproperties.cases=<n>} sets how many there are.
 */
public class PlannersPropertyTest {
    private static final long FIRST_SEED = 20251122L;

    @Test
    void one_maintenance_ends_exactly_where_it_began() {
        forAll(2600, this::oneMaintenance);
    }

    private void oneMaintenance(RandomWorld world) {
        var simulation = world.simulation();
        var cluster = world.cluster();
        String before = cluster.placement();
        int changesBefore = cluster.changes().size();
        int migrations = cluster.migrations();
        Maintenance m = world.anyMaintenance("m");
        Decision entered = world.oneIn(4) ? someSteps(world, m) : simulation.run(m);
        world.tell("entered: " + entered);
        if (simulation.snapshots().isEmpty()) {
            assertTrue(entered instanceof Decision.Refuse || !m.settled(), "nothing has begun, so it has to be refused: " + entered);
            assertEquals(changesBefore, cluster.changes().size(), "a refused maintenance has changed nothing");
            assertTrue(simulation.pods().marks().isEmpty(), "a refused maintenance marks nothing");
        }
        if (entered instanceof Decision.Done) {
            if (world.oneIn(2)) {
                world.tell("serviced: " + m.pod());
                simulation.pods().delete(m.pod());
                for (int i = world.random().nextInt(8); i > 0; i--) {
                    simulation.step(m);
                }
                simulation.pods().recreate(m.pod());
                if (world.oneIn(2)) {
                    assertTrue(simulation.run(m) instanceof Decision.Done, "in maintenance again after the restart: " + m.last());
                }
            }
        }
        m.off();
        Decision left = simulation.run(m);
        if (!(left instanceof Decision.Done)) {
            world.tell("healed at: " + left);
            world.heal();
            left = simulation.run(m);
        }
        // A restarted node may have migrated to a shard whose replica is down. With min-replicas-to-write, that shard needs it.
        if (left.reason() == Reason.GateRefused && cluster.hasMigrated(m.pod())) {
            world.repair();
            cluster.tick(Simulation.PATIENCE);
            left = simulation.run(m);
        }
        world.tell("left: " + left);
        assertTrue(left instanceof Decision.Done, "leaving reaches its end: " + left);
        cluster.tick(8);
        assertTrue(simulation.snapshots().isEmpty(), "the snapshot is gone");
        assertTrue(simulation.pods().marks().isEmpty(), "the mark is gone");
        if (cluster.migrations() == migrations) {
            assertEquals(before, cluster.placement());
        }
    }

    /** It may be asked to leave after any step. */
    private static Decision someSteps(RandomWorld world, Maintenance m) {
        Decision decision = world.simulation().step(m);
        for (int i = world.random().nextInt(25); i > 0 && !m.settled(); i--) {
            decision = world.simulation().step(m);
        }
        return decision;
    }

    @Test
    void two_interleaved_maintenances_never_break_the_cluster_and_both_end() {
        forAll(3300, this::twoMaintenances);
    }

    private void twoMaintenances(RandomWorld world) {
        var simulation = world.simulation();
        String before = world.cluster().placement();
        Map<String, String> settings = world.settings();
        int migrations = world.cluster().migrations();
        List<Maintenance> all = new ArrayList<>(List.of(world.anyMaintenance("a")));
        int secondAt = world.random().nextInt(25);
        List<Maintenance> going = new ArrayList<>(all);
        for (int i = 0; !going.isEmpty() || i <= secondAt; i++) {
            assertTrue(i < 900, "no end is reached: " + going.stream().map(m -> m.name() + " " + m.last()).toList());
            if (i == secondAt) {
                Maintenance second = world.anyMaintenance("b");
                all.add(second);
                going.add(second);
            }
            if (!going.isEmpty()) {
                turn(world, world.any(going), going, i);
            }
        }
        world.cluster().tick(8);
        assertTrue(simulation.snapshots().isEmpty(), "the snapshots are gone");
        assertTrue(simulation.pods().marks().isEmpty(), "the marks are gone");
        assertEquals(settings, world.settings(), "settings are as they were");
        if (world.cluster().migrations() == migrations) {
            assertEquals(before, world.cluster().placement());
        }
    }

    @Test
    void whatever_happens_to_the_cluster_no_write_is_lost_and_every_maintenance_ends_or_says_why_not() {
        forAll(1700, this::withFaults);
    }

    private void withFaults(RandomWorld world) {
        var simulation = world.simulation();
        simulation.foreignHands();
        List<Maintenance> all = new ArrayList<>(List.of(world.anyMaintenance("a")));
        if (world.oneIn(2)) {
            all.add(world.anyMaintenance("b"));
        }
        for (int i = world.random().nextInt(60); i >= 0; i--) {
            if (world.oneIn(4)) {
                world.fault();
            }
            Maintenance m = world.any(all);
            simulation.step(m);
            if (world.oneIn(30)) {
                world.tell("turned: " + m.name());
                if (m.wants()) {
                    m.off();
                } else {
                    m.on();
                }
            }
        }
        world.repair();
        world.cluster().tick(Simulation.PATIENCE);
        all.forEach(Maintenance::off);
        for (int i = 0; i < 300 && !all.stream().allMatch(Maintenance::settled); i++) {
            simulation.step(all.get(i % all.size()));
        }
        for (Maintenance m : all) {
            Decision decision = simulation.step(m);
            boolean open = !simulation.pods().marks().containsKey(m.pod()) && !simulation.snapshots().containsKey(m.pod());
            // of a pod, or a lent spare whose disk is lost, that does not come back, or a cluster that is lost, the loop says Stalled after
            // a while; who is behind that maintenance names it
            boolean waits = waitsForPerson(decision) || (decision.reason() == Reason.WaitingForTurn
                    && all.stream().anyMatch(other -> other.last().filter(PlannersPropertyTest::waitsForPerson).isPresent()));
            // A borrowed node returns after its borrower, which names what a person has to do.
            boolean borrowed = decision.reason() == Reason.WaitingToReturn && all.stream().flatMap(other -> other.last().stream())
                    .anyMatch(last -> last instanceof Decision.Refuse || waitsForPerson(last));
            assertTrue(decision instanceof Decision.Refuse || waits || borrowed || decision instanceof Decision.Done && open,
                    m.name() + " ends open or says why not: " + decision + " " + simulation.pods().marks() + simulation.snapshots().keySet());
        }
    }

    private static boolean waitsForPerson(Decision decision) {
        return decision instanceof Decision.Wait && Set.of(Reason.WaitingForPod, Reason.WaitingForMember).contains(decision.reason());
    }

    /** One step of one maintenance; when it has reached what it asks for, it may be asked to leave. */
    private static void turn(RandomWorld world, Maintenance m, List<Maintenance> going, int round) {
        Decision decision = world.simulation().step(m);
        if (m.wants() && (world.oneIn(m.settled() ? 4 : 40) || round > 150)) {
            world.tell(m.name() + " is asked to leave at: " + decision.reason());
            m.off();
        } else if (!m.wants() && decision instanceof Decision.Done) {
            m.remove();
            going.remove(m);
        }
        if (round == 250) {
            world.heal();
        }
    }

    public static void forAll(int cases, Consumer<RandomWorld> property) {
        Seeds.from(FIRST_SEED, cases, 20251616L, 20252135L, 500412L, 500590L, 501022L, 502902L, 338607709L, 338608039L, 338608268L, 270314L,
                        270109093L, 270109207L)
                .forAll(seed -> run(seed, property));
    }

    private static void run(long seed, Consumer<RandomWorld> property) {
        RandomWorld world = new RandomWorld(seed);
        try {
            property.accept(world);
        } catch (AssertionError | RuntimeException e) {
            StringBuilder steps = new StringBuilder();
            world.simulation().history().forEach(d -> steps.append("  ").append(d instanceof Decision.Act act ? act.step() : d.getClass().getSimpleName())
                    .append(" ").append(d.reason()).append(": ").append(d.message()).append('\n'));
            throw new AssertionError("\n" + e + "\n" + world.story() + steps, e);
        }
    }
}
