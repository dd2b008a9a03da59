package dev.redismaintenance.operator.scenario.matrix;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Records the lost data and the outages that clients have found in one run of a failure test.
 *
 * @param lostKeys the keys that were missing at any time
 * @param goneKeys the keys that are still missing at the end
 * @param lostWrites the key of each lost write that is not in {@code lostLastWrites}
 * @param lostLastWrites the key of each lost write that the failing server had acknowledged around its failure
 * @param servesDuring whether all slots were served while the failing server was down
 * @param servesAfter whether all slots were served after that server was back
 */
record Outcome(
        Set<String> lostKeys,
        Set<String> goneKeys,
        List<String> lostWrites,
        List<String> lostLastWrites,
        boolean servesDuring,
        boolean servesAfter) {

    /** The ways in which a failure during a maintenance can be worse than the same failure without the operator. */
    enum Harm {
        KEYS,
        /** The keys were missing while the operator was stopped, and are there at the end. */
        HIDDEN_KEYS,
        WRITES,
        LAST_WRITES,
        DOWN_DURING,
        DOWN_AFTER,
        /** After the maintenance, the slots move back to their primary only once a person raises {@code maxmemory}. */
        RETURN_REFUSED
    }

    static Outcome of(
            ClusterUnderTraffic trial,
            Predicate<WriteJournal.Write> atRisk,
            boolean servesDuring,
            boolean servesAfter) {
        var lost = trial.lostWrites().stream()
                .collect(Collectors.partitioningBy(
                        atRisk, Collectors.mapping(WriteJournal.Write::key, Collectors.toList())));
        Set<String> gone = trial.readKeys();
        return new Outcome(trial.lostKeys(), gone, lost.get(false), lost.get(true), servesDuring, servesAfter);
    }

    /**
     * Returns the ways in which this outcome is worse than {@code control}, the same failure without the operator. The
     * method compares which keys have lost data. It ignores the number of lost writes, because that number depends on
     * the length of a run.
     *
     * @param controlFailsOver whether a replica replaces the failed primary in the run without the operator. If so,
     *     that primary's last writes survive only by chance, and are not compared.
     */
    Set<Harm> worseThan(Outcome control, boolean controlFailsOver) {
        Set<String> damaged = Set.copyOf(control.lostWrites);
        Set<Harm> harms = EnumSet.noneOf(Harm.class);
        if (!control.lostKeys.containsAll(lostKeys)) {
            harms.add(control.lostKeys.containsAll(goneKeys) ? Harm.HIDDEN_KEYS : Harm.KEYS);
        }
        if (!damaged.containsAll(lostWrites)) {
            harms.add(Harm.WRITES);
        }
        if (!controlFailsOver && !damaged.containsAll(lostLastWrites)) {
            harms.add(Harm.LAST_WRITES);
        }
        if (control.servesDuring && !servesDuring) {
            harms.add(Harm.DOWN_DURING);
        }
        if (control.servesAfter && !servesAfter) {
            harms.add(Harm.DOWN_AFTER);
        }
        return harms;
    }

    @Override
    public String toString() {
        String afterOutage = servesAfter ? "after the return" : "no";
        return lostKeys.size() + " / " + lostWrites.size() + " + " + lostLastWrites.size() + " / "
                + (servesDuring && servesAfter ? "yes" : afterOutage);
    }
}
