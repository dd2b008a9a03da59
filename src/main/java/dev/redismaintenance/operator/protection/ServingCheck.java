package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import java.util.List;
import java.util.Optional;

/** Judges whether a cluster serves all its slots now. This is a pure function. */
final class ServingCheck {
    private static final List<ProtectionReason> OUTAGES = List.of(
            ProtectionReason.ClusterDown,
            ProtectionReason.SlotsUnserved,
            ProtectionReason.AllServersDown,
            ProtectionReason.NoSlotsAssigned,
            ProtectionReason.NoPods);

    private ServingCheck() {}

    static boolean isOutage(String reason) {
        return OUTAGES.stream().anyMatch(outage -> outage.name().equals(reason));
    }

    /** Returns whether the reason can only come from a cluster that has been formed, unlike one that is being installed. */
    static boolean isOfFormedCluster(String reason) {
        return reason.equals(ProtectionReason.ClusterDown.name())
                || reason.equals(ProtectionReason.SlotsUnserved.name());
    }

    /**
     * @param pods the pods that have opted in
     * @param problem why no server could be read
     */
    static ConditionResult of(ClusterView view, List<PodFacts> pods, Optional<Trouble> problem) {
        if (view.blind()) {
            return unread(view, pods, problem);
        }
        if (view.voters().findAny().isEmpty()) {
            return ConditionResult.of(ProtectionReason.NoSlotsAssigned);
        }
        List<Member> down = view.voters().filter(voter -> isDown(view, voter)).toList();
        boolean refuses = witnesses(view).stream().anyMatch(report -> !report.stateOk());
        if (!refuses && down.isEmpty() && view.uncovered().isEmpty()) {
            return ConditionResult.of(ProtectionReason.AllSlotsServed);
        }
        ProtectionReason reason = refuses ? ProtectionReason.ClusterDown : ProtectionReason.SlotsUnserved;
        return new ConditionResult(ConditionStatus.False, reason.name(), reason.sentence() + " " + cause(view, down));
    }

    /**
     * Returns the answers whose {@code cluster_state} counts. A node without slots says {@code fail} while it joins, which
     * costs no client anything, so it counts only if no primary has answered.
     */
    private static List<NodeReport> witnesses(ClusterView view) {
        List<NodeReport> ofPrimaries =
                view.voters().flatMap(voter -> voter.report().stream()).toList();
        return ofPrimaries.isEmpty()
                ? view.reports().filter(report -> !report.alone()).toList()
                : ofPrimaries;
    }

    /** A primary that only the operator cannot reach may well serve its clients, so silence alone does not count. */
    private static boolean isDown(ClusterView view, Member primary) {
        if (primary.reachable()) {
            return primary.report().orElseThrow().loading();
        }
        return view.suspected(primary)
                || primary.pod().filter(PodFacts::containerIsDown).isPresent()
                || primary.problem().filter(why -> why.contains(Probe.LOADING)).isPresent();
    }

    private static String cause(ClusterView view, List<Member> down) {
        if (!down.isEmpty()) {
            return primariesDown(view, down);
        }
        SlotRanges ownerless = view.uncovered().plus(view.unclaimed());
        if (!ownerless.isEmpty()) {
            return "No primary owns " + Plural.of(ownerless.count(), "slot")
                    + ". Bring back the node that had them. Without it, --cluster fix of valkey-cli or redis-cli assigns them empty.";
        }
        List<String> suspected =
                view.voters().filter(Member::failing).map(Member::name).sorted().toList();
        if (suspected.isEmpty()) {
            return "That is normal for some seconds after a primary has started. If it lasts, compare CLUSTER NODES of the primaries.";
        }
        return "Other servers have lost contact with " + Plural.some(suspected)
                + ". Check the network between the pods.";
    }

    private static String primariesDown(ClusterView view, List<Member> down) {
        String named = "These primaries do not serve: "
                + Plural.some(down.stream().map(Member::name).sorted().toList()) + ". ";
        if (view.voters().count() - down.size() < view.quorum()) {
            return named + "The others are no majority, so no replica is promoted. Bring them back with their data.";
        }
        boolean replaceable = down.stream()
                .allMatch(primary -> view.replicasOf(primary.id()).stream().anyMatch(Member::reachable));
        return named
                + (replaceable
                        ? "Unless a replica takes over after the cluster-node-timeout, bring them back with their data."
                        : "Bring them back with their data, because not each has a replica that could take over.");
    }

    private static ConditionResult unread(ClusterView view, List<PodFacts> pods, Optional<Trouble> problem) {
        if (pods.isEmpty()) {
            return ConditionResult.of(ProtectionReason.NoPods);
        }
        boolean answers = view.reports().findAny().isPresent();
        boolean rejected = !answers
                && problem.filter(why -> !why.noAnswer() && why.reason() != Reason.ServerLoading)
                        .isPresent();
        boolean mayServe = pods.stream()
                .anyMatch(pod -> pod.ready()
                        && view.ofPod(pod.name()).filter(Member::reachable).isEmpty());
        if (rejected || mayServe) {
            return ConditionResult.of(ProtectionReason.ClusterUnread);
        }
        return ConditionResult.of(answers ? ProtectionReason.NoSlotsAssigned : ProtectionReason.AllServersDown);
    }
}
