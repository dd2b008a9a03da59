package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.node.ServerFaults;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;

/** Applies the precautions of {@link ServerFaults} that concern a failover. */
final class FailoverFaults {
    private FailoverFaults() {}

    /** Returns why the candidate must not take over from the primary now. Both must have a report. */
    static Optional<String> against(ClusterView view, Member primary, Member candidate) {
        if (candidate.report().orElseThrow().needs(Precaution.NO_PROMOTION_WITH_SLOT_STATS)
                && candidate.setting(Setting.SLOT_STATS).equals(Optional.of("yes"))) {
            return Optional.of(candidate.name() + " runs " + TakeoverChecks.version(candidate)
                    + ", which crashes when it is promoted while " + Setting.SLOT_STATS
                    + " is yes: set it to no, or update the server");
        }
        return view.replicasOf(primary.id()).stream()
                .filter(other -> !other.id().equals(candidate.id()) && other.loadsCopy())
                // Redis does not tell its version while it loads, so that of its primary stands in.
                .filter(other ->
                        other.report().or(primary::report).orElseThrow().needs(Precaution.NO_FAILOVER_WHILE_LOADING))
                .findFirst()
                .map(other ->
                        other.name() + " is loading its data, and a failover could crash it or leave it with old data. "
                                + "The failover follows when it has finished");
    }
}
