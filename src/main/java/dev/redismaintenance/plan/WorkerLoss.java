package dev.redismaintenance.plan;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the workers or zones whose failure would leave no majority of the primaries, or no copy of some shard. The
 * check looks only at where the nodes run, and ignores their health. A node whose worker is unknown is not treated as a
 * copy, and is assumed to share its worker with no other primary.
 */
public final class WorkerLoss {
    private static final int NAMED_PODS = 5;
    private static final int NAMED_RISKS = 3;

    private WorkerLoss() {}

    /**
     * One reason why the cluster cannot lose a worker.
     *
     * @param pods the first few of the pods that share that worker
     */
    public record Risk(List<String> pods, String message) {}

    public static List<Risk> of(ClusterView view) {
        return of(positions(view));
    }

    public static List<Risk> of(Collection<Position> nodes) {
        return Stream.concat(
                        ofMajority(nodes, FailureDomain.WORKER).stream(),
                        ofCopies(nodes, FailureDomain.WORKER).stream())
                .toList();
    }

    public static List<Position> positions(ClusterView view) {
        return view.all().stream().map(WorkerLoss::position).toList();
    }

    static Position position(Member m) {
        return new Position(
                m.id(), m.name(), m.machine(), m.address(), m.role(), m.primary(), m.slots(), m.configEpoch());
    }

    /** Names the first few risks, and counts the others. */
    public static String describe(List<Risk> risks) {
        return risks.stream().limit(NAMED_RISKS).map(Risk::message).collect(Collectors.joining("; "))
                + (risks.size() > NAMED_RISKS
                        ? ". The cluster has " + (risks.size() - NAMED_RISKS) + " more such risks"
                        : "");
    }

    /**
     * Returns how many primaries one worker may have, so that more than half of all primaries remain when that worker
     * fails.
     */
    public static int mostPrimaries(int voters) {
        return voters - (voters / 2 + 1);
    }

    /** Returns the risks of losing all copies of a shard first, and then the risks of losing the majority. */
    public static List<Risk> worstFirst(Collection<Position> nodes, FailureDomain domain) {
        return Stream.concat(ofCopies(nodes, domain).stream(), ofMajority(nodes, domain).stream())
                .toList();
    }

    /** Returns the workers or zones whose failure would leave no majority of the primaries to elect replicas. */
    public static List<Risk> ofMajority(Collection<Position> nodes, FailureDomain domain) {
        List<Position> voters = nodes.stream().filter(p -> !p.slots().isEmpty()).toList();
        return byDomain(voters, domain).entrySet().stream()
                .filter(e -> e.getValue().size() > mostPrimaries(voters.size()))
                .map(e -> risk(
                        domain,
                        e.getKey(),
                        e.getValue(),
                        e.getValue().size() + " of " + voters.size() + " primaries",
                        "no replica can be promoted"))
                .toList();
    }

    /** Returns a risk for each shard whose primary and replicas all run in the same worker or zone. */
    public static List<Risk> ofCopies(Collection<Position> nodes, FailureDomain domain) {
        Map<NodeId, List<Position>> shards =
                nodes.stream().collect(Collectors.groupingBy(p -> p.primary().orElse(p.id())));
        return nodes.stream()
                .filter(p -> !p.slots().isEmpty())
                .sorted(Comparator.comparing(Position::podName))
                .flatMap(primary -> ofShard(shards.getOrDefault(primary.id(), List.of()), domain).stream())
                .toList();
    }

    private static Optional<Risk> ofShard(List<Position> shard, FailureDomain domain) {
        Map<String, List<Position>> machines = byDomain(shard, domain);
        return machines.entrySet().stream()
                .filter(e -> machines.size() == 1)
                .findFirst()
                .map(e -> risk(
                        domain, e.getKey(), e.getValue(), "all copies of a shard", "no copy of the shard is left"));
    }

    private static Map<String, List<Position>> byDomain(List<Position> nodes, FailureDomain domain) {
        return nodes.stream()
                .filter(p -> p.kubernetesNode().isPresent())
                .collect(Collectors.groupingBy(
                        p -> domain.of(p.kubernetesNode().get()), TreeMap::new, Collectors.toList()));
    }

    private static Risk risk(
            FailureDomain domain, String machine, List<Position> nodes, String what, String consequence) {
        List<String> pods = nodes.stream().map(Position::podName).sorted().toList();
        return new Risk(
                pods.stream().limit(NAMED_PODS).toList(),
                domain.kind() + " " + machine + " has " + what + " (" + Plural.some(pods, NAMED_PODS) + "): if that "
                        + domain.kind() + " fails, " + consequence);
    }
}
