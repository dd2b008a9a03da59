package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.TakeoverChecks;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds what makes a migration unsafe, on the way out and on the way back. Each can first appear during a migration. */
public final class MigrationHazards {
    private static final int NAMED_KEYS = 3;

    private MigrationHazards() {}

    /**
     * Refuses if a source would go on accepting {@code MSETEX} for the slots that it gives away. The statistics of every
     * server count, because those of the source begin anew with each restart.
     */
    public static Optional<Decision> msetex(ClusterView view, List<Member> sources) {
        Optional<Member> faulty = sources.stream()
                .filter(source -> source.report()
                        .filter(r -> r.needs(Precaution.NO_MOVE_UNDER_MSETEX))
                        .isPresent())
                .findFirst();
        if (faulty.isEmpty()) {
            return Optional.empty();
        }
        return view.all().stream()
                .filter(node ->
                        node.profile().filter(p -> p.clients().usedMsetex()).isPresent())
                .findFirst()
                .map(witness -> Decisions.refuse(
                        Reason.MigrationUnsafe,
                        "no slot may leave " + faulty.get().name() + ", because the statistics of " + witness.name()
                                + " show MSETEX, and " + TakeoverChecks.version(faulty.get())
                                + " loses such writes to slots that have moved. Stop using MSETEX, and run CONFIG RESETSTAT on "
                                + "every server. Valkey 9.1.5 has no such fault"));
    }

    /** Returns why a transfer that goes key by key cannot be made. Every source must have been counted. */
    static Optional<String> tooBigKeys(Situation s, List<Transfer> transfers) {
        Map<NodeId, SlotRanges> keyByKey = new TreeMap<>();
        transfers.stream()
                .filter(transfer ->
                        !Room.way(s.view(), transfer, s.rights().keyLoss()).atomic())
                .forEach(transfer -> keyByKey.merge(transfer.from(), transfer.slots(), SlotRanges::plus));
        return keyByKey.keySet().stream()
                .flatMap(source -> tooBigKeys(s, source, keyByKey.get(source)).stream())
                .findFirst();
    }

    private static Optional<String> tooBigKeys(Situation s, NodeId source, SlotRanges slots) {
        // a source that does not answer moves nothing
        return s.view().report(source).map(NodeReport::nodeTimeoutOrDefault).flatMap(timeout -> {
            List<BigKey> keys = s.slots().counted().get(source).tooBig(slots, timeout);
            if (keys.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(Plural.of(keys.size(), "key")
                    + " cannot move, because the servers would be blocked until they are reported as failed ("
                    + Setting.NODE_TIMEOUT
                    + " " + timeout.toMillis() + " ms): "
                    + keys.stream().limit(NAMED_KEYS).map(BigKeyText::of).collect(Collectors.joining("; "))
                    + ". Split or delete them");
        });
    }
}
