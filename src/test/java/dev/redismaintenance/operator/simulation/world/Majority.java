package dev.redismaintenance.operator.simulation.world;

import java.util.Set;
import java.util.TreeSet;

/**
 * Does an operator ever take away the majority of the voters, the machines that are released counted as down?
 *
 * <p>Faults may, and they happen between turns: what they leave is where the next turn begins. Within a turn only a failover that a
 * person had asked for before is not the operator's doing.
 */
final class Majority {
    private final World world;
    private boolean watching;
    private boolean held;
    private Set<String> down = Set.of();
    private int persons;
    private int personsBefore;

    Majority(World world) {
        this.world = world;
    }

    void turnBegins() {
        watching = true;
        down = new TreeSet<>(ReleasedPods.pods(world));
        held = world.cluster.majorityWithout(down);
        persons = world.cluster.personsFailovers();
        personsBefore = persons;
    }

    /** A second is over. */
    void check() {
        if (!watching) {
            return;
        }
        boolean holds = world.cluster.majorityWithout(down);
        if (held && !holds && persons == world.cluster.personsFailovers()) {
            throw new AssertionError("the majority of the voters, without " + down + ", was taken by a step\n" + world.cluster.placement());
        }
        held = holds;
        persons = world.cluster.personsFailovers();
    }

    void turnEnds() {
        down.addAll(new TreeSet<>(ReleasedPods.pods(world)));
        // what this turn decided was decided before it
        persons = personsBefore;
        check();
        watching = false;
    }
}
