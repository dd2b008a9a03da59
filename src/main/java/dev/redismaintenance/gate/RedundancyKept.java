package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.RedundancyKept;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Does every shard that the step touches keep an in-sync copy that is not counted as gone, and as many good replicas as its
 * {@code min-replicas-to-write} demands (with fewer its writes stop)?
 */
final class RedundancyKept implements Gate {
    @Override
    public Verdict ask(Question question) {
        ClusterView after = question.after();
        Set<NodeId> primaries = new TreeSet<>();
        question.touched().forEach(id -> {
            after.primaryOf(id).filter(Member::voter).ifPresent(p -> primaries.add(p.id()));
            question.now().primaryOf(id).flatMap(p -> after.primaryOf(p.id())).filter(Member::voter).ifPresent(p -> primaries.add(p.id()));
        });
        for (NodeId id : primaries) {
            Verdict verdict = askShard(question, after, after.members().get(id));
            if (!verdict.isPassed()) {
                return verdict;
            }
        }
        return Verdict.passed(RedundancyKept, primaries.isEmpty() ? "no shard is affected"
                : "in-sync copies stay elsewhere: " + primaries.stream().map(id -> copies(question, after, id)).collect(Collectors.joining("; ")));
    }

    private static Verdict askShard(Question question, ClusterView after, Member primary) {
        List<Member> staying = after.shardOf(primary.id()).filter(m -> staysGood(question, m)).toList();
        if (staying.isEmpty()) {
            return Verdict.refused(RedundancyKept, "the shard of " + primary.name() + " (slots " + primary.slots()
                    + ") would have no in-sync copy" + whyNoCopy(question, after, primary));
        }
        boolean losesCopy = after.shardOf(primary.id()).anyMatch(m -> question.away().leaving().contains(m.id()) && m.goodCopy());
        if (losesCopy && staying.stream().allMatch(Member::mayEndAtChange)) {
            return Verdict.refused(RedundancyKept, "the shard would keep only the copy on " + staying.get(0).name()
                    + ", which has failed to write to its disk and may end when a pod returns. Check its log for a lack of disk space or "
                    + "memory, repair that, and run BGSAVE on it");
        }
        long good = after.replicasOf(primary.id()).stream().filter(m -> staysGood(question, m)).count();
        int demanded = primary.minReplicasToWrite();
        if (good < demanded) {
            return Verdict.refused(RedundancyKept, "the shard of " + primary.name() + " would accept no more writes: "
                    + "min-replicas-to-write is "
                    + demanded + ", and " + Plural.of(good, "good replica") + " would stay. Add a replica, or lower the setting");
        }
        return Verdict.passed(RedundancyKept, "");
    }

    private static String whyNoCopy(Question question, ClusterView after, Member primary) {
        List<Member> copies = after.shardOf(primary.id()).sorted(Comparator.comparing(Member::name)).toList();
        String addReplica = ". Add a replica on another worker";
        return copies.stream().flatMap(m -> m.pod().stream()).filter(p -> p.terminating() || p.leave().overridden()).findFirst()
                .map(p -> ", because pod " + p.name() + (p.terminating() ? " is terminating. Wait until it is back"
                        : " has the label redis-maintenance.dev/drainable, and may stop" + addReplica))
                .or(() -> copies.stream().filter(m -> !question.away().leaving().contains(m.id())).findFirst()
                        .map(m -> ", because " + m.name() + (m.reachable() ? " is not in sync. Wait until it has caught up"
                                : " does not answer. Bring it back")))
                .orElse(", because " + Plural.some(copies.stream().map(Member::name).toList()) + " may stop" + addReplica);
    }

    private static String copies(Question question, ClusterView after, NodeId primary) {
        return "slots " + after.members().get(primary).slots() + " on " + after.shardOf(primary)
                .filter(m -> staysGood(question, m)).sorted(Comparator.comparing(Member::id)).map(Member::name).collect(Collectors.joining(", "));
    }

    private static boolean staysGood(Question question, Member m) {
        return m.goodCopy() && !question.away().leaving().contains(m.id()) && m.pod().filter(p -> p.leave().overridden()).isEmpty();
    }
}
