package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.ClusterHealthy;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.OpenSlot;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Is the cluster in order: state ok, all slots owned once, nothing half-way, all nodes of one mind?
 *
 * <p>A replica that is down does not make a cluster unhealthy, its shard's redundancy is {@link RedundancyKept}'s question; a
 * primary with slots that is down, suspected or unknown to this namespace does. Views that differ are waited for once work
 * has begun (gossip after our own step), and refuse before. A primary that cannot write to its disk would have to write its {@code
 * nodes.conf} with each change of the cluster, and end: nothing is begun then but what takes its slots from it.
 */
final class ClusterHealthy implements Gate {
    @Override
    public Verdict ask(Question question) {
        ClusterView view = question.now();
        if (view.blind()) {
            return Verdict.refused(ClusterHealthy, "no server of the cluster can be read, so its health is not known");
        }
        if (!view.agreed()) {
            String message = "the nodes do not agree on the topology yet: "
                    + view.disagreements().stream().findFirst().orElse("their views differ");
            return question.begun() ? Verdict.waiting(ClusterHealthy, message)
                    : Verdict.refused(ClusterHealthy, message + ". If this lasts, compare CLUSTER NODES on these servers");
        }
        SlotRanges uncovered = view.uncovered();
        if (!uncovered.isEmpty()) {
            return Verdict.refused(ClusterHealthy, Plural.of(uncovered.count(), "slot") + " without an owner: " + uncovered
                    + ". Assign them to a primary first (redis-cli --cluster fix)");
        }
        SlotRanges theirs = question.moving().left().minus(question.moving().ours());
        SlotRanges doubtful = theirs.common(view.openToTakersOnly());
        List<String> left = texts(view, theirs.minus(doubtful));
        if (!left.isEmpty()) {
            return Verdict.refused(ClusterHealthy, "a slot migration was interrupted and cannot be completed: " + some(left)
                    + ". Bring both nodes back, or close the slots with redis-cli --cluster fix");
        }
        if (!doubtful.isEmpty()) {
            return Verdict.refused(ClusterHealthy, "open slots that only the importing node reports: " + some(texts(view, doubtful))
                    + ". If its keys there are old copies from a restart, run CLUSTER SETSLOT <slot> STABLE on it. After an interrupted "
                    + "migration, run redis-cli --cluster fix");
        }
        List<Member> strangers = view.voters().filter(m -> m.pod().isEmpty() && !m.failing()).toList();
        if (!strangers.isEmpty()) {
            return Verdict.refused(ClusterHealthy, "no pod of this namespace has the address of the primary " + names(strangers)
                    + ". If it runs in this namespace, set cluster-announce-hostname on each server to a name that begins with the name "
                    + "of its pod");
        }
        List<Member> down = view.voters().filter(m -> !m.goodVoter() && !question.excused().contains(m.id())).toList();
        if (!down.isEmpty() && down.stream().noneMatch(m -> m.reachable() || view.suspected(m))) {
            return Verdict.refused(ClusterHealthy, "the operator cannot read primaries that no other node reports as failed: "
                    + withCause(down) + ". Restore its access to them");
        }
        if (!down.isEmpty()) {
            // The other primaries report cluster_state:fail only because of those that have failed.
            List<Member> failed = down.stream().filter(m -> m.failing() || m.problem().isPresent()).toList();
            return Verdict.refused(ClusterHealthy, "primaries with slots are not healthy: " + withCause(failed.isEmpty() ? down : failed)
                    + ". Repair these primaries first" + promotions(view));
        }
        List<Member> full = view.voters().filter(m -> !question.begun() && m.diskTrouble().isPresent())
                .filter(m -> question.after().member(m.id()).filter(Member::voter).isPresent()).toList();
        if (!full.isEmpty()) {
            return Verdict.refused(ClusterHealthy, cannotWrite(full.get(0)));
        }
        if (!question.excused().isEmpty()) {
            return Verdict.passed(ClusterHealthy, "the other shards can fail over, although these primaries stay down: "
                    + some(question.excused().stream().map(view::nameOf).sorted().toList()));
        }
        long shards = view.voters().count();
        return Verdict.passed(ClusterHealthy, shards + (shards == 1 ? " primary owns" : " primaries own") + " all " + SlotRanges.ALL
                + " slots, and all nodes agree");
    }

    /**
     * Returns the way out for primaries that no pod runs any more. A replica that has restarted never stands for election, and no
     * replica is elected without a majority (clusterHandleSlaveFailover).
     */
    private static String promotions(ClusterView view) {
        boolean majority = view.voters().filter(Member::reachable).count() >= view.quorum();
        List<String> commands = view.voters().filter(m -> m.failing() && m.pod().isEmpty())
                .flatMap(lost -> view.replicasOf(lost.id()).stream().filter(Member::reachable)
                        .max(Comparator.comparingLong(m -> m.report().orElseThrow().replication().offset())).stream())
                .map(replica -> "CLUSTER FAILOVER " + (majority ? "FORCE" : "TAKEOVER") + " on " + replica.name()).sorted().toList();
        return commands.isEmpty() ? "" : ". If their files are lost and no replica is elected, accept a replica's older data: "
                + some(commands);
    }

    private static String cannotWrite(Member m) {
        return m.saveFailed() ? m.name() + " " + m.writeFailure().orElseThrow() + " and refuses writes. To end that, " + m.writeRepair()
                : m.name() + " cannot write to the disk of its pod (" + m.diskTrouble().orElseThrow()
                        + "). A server with a full disk stops when the cluster changes. Free disk space in this pod";
    }

    private static List<String> texts(ClusterView view, SlotRanges open) {
        return view.openSlots().stream().filter(o -> open.contains(o.slot())).map(o -> text(view, o)).toList();
    }

    static String text(ClusterView view, OpenSlot o) {
        return "slot " + o.slot() + " from " + view.nameOf(o.source()) + " to " + view.nameOf(o.target());
    }

    private static String withCause(List<Member> primaries) {
        Member first = primaries.stream().min(Comparator.comparing(Member::name)).orElseThrow();
        List<String> others = primaries.stream().filter(m -> m != first).map(Member::name).toList();
        return first.name() + " (" + why(first) + ")" + (others.isEmpty() ? "" : ", " + Plural.some(others, 2));
    }

    private static String why(Member m) {
        if (m.failing()) {
            return "reported as failed" + m.problem().map(p -> ": " + p).orElse("");
        }
        return m.problem().orElse("reports cluster_state:fail");
    }

    private static String names(List<Member> members) {
        return Plural.some(members.stream().map(Member::name).toList(), 1);
    }

    static String some(List<String> all) {
        return all.stream().limit(3).collect(Collectors.joining("; ")) + (all.size() > 3 ? "; and " + (all.size() - 3) + " more" : "");
    }
}
