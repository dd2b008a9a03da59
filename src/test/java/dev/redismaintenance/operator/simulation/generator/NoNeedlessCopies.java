package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.Call;
import dev.redismaintenance.memory.Pods;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks that the operator copies data only if it has to. It copies data when it migrates slots, or attaches a spare
 * node to a shard as a temporary replica. This class judges each such copy at its first command.
 */
final class NoNeedlessCopies implements Oracle {
    /**
     * The seconds for which a reason to copy data, such as a broken replica, is still accepted after it has gone away.
     * The operator decides on a copy several steps before it sends the first command.
     */
    private static final int DECISION_TIME = 15;

    private final CaseRun run;
    private final WebhookAnswerLog refusals;
    private final Pods pods;
    private final Map<String, Integer> brokenAt = new HashMap<>();
    private final Map<String, Integer> immobileAt = new HashMap<>();
    private final Map<String, Integer> allowedAt = new HashMap<>();

    /**
     * Maps a replica to the shard to which Redis itself has moved it (replica migration). If the operator attaches the
     * replica to that shard again, the check does not report a needless copy.
     */
    private final Map<String, Integer> migratedTo = new HashMap<>();
    /**
     * The primaries whose running slot migration has already been checked, so that each migration is checked only once.
     * They stay in this set until the slots of each shard have exactly one owner again.
     */
    private final Set<String> migrating = new HashSet<>();

    private Optional<String> importer = Optional.empty();

    NoNeedlessCopies(CaseRun run, WebhookAnswerLog refusals) {
        this.run = run;
        this.refusals = refusals;
        pods = run.namespace.pods;
    }

    @Override
    public void afterSecond() {
        for (TrueCluster cluster : run.withShards()) {
            for (String pod : cluster.pods()) {
                note(brokenAt, pod, cluster.isBroken(pod));
                if (cluster.servers.hasMigrated(pod)) {
                    cluster.primaryFor(pod)
                            .ifPresent(primary -> migratedTo.putIfAbsent(pod, cluster.servedBy(primary)));
                }
                note(immobileAt, pod, isImmobile(pod));
                note(
                        allowedAt,
                        pod,
                        cluster.budgets.isEmpty() || pods.scheduler().budgetsAllow(pod));
            }
            if (!migrating.isEmpty()
                    && cluster.slotsOf.keySet().stream()
                            .allMatch(shard -> cluster.primaryOf(shard).isPresent())) {
                cluster.pods().forEach(migrating::remove);
            }
        }
    }

    private boolean isImmobile(String pod) {
        return pods.scheduler().stuck(pod)
                || (pods.cordoned(pods.machineOf(pod))
                        && pods.scheduler().elsewhere(pod).isEmpty());
    }

    private void note(Map<String, Integer> times, String pod, boolean isSo) {
        if (isSo) {
            times.put(pod, run.story.now());
        }
    }

    private boolean lately(Map<String, Integer> times, String pod) {
        return times.containsKey(pod) && run.story.now() - times.get(pod) <= DECISION_TIME;
    }

    /** The operator sends the commands of a slot migration to the target first, and to the source second. */
    @Override
    public void beforeCommand(TrueCluster cluster, String pod, Call call) {
        if (call.what().equals("replicate")) {
            cluster.pods().stream()
                    .filter(primary -> cluster.servers
                                    .id(primary)
                                    .value()
                                    .equals(call.arguments().get(0))
                            && cluster.ownsSlots(primary))
                    .forEach(primary -> replicates(cluster, pod, primary));
        } else if (call.what().equals("open") || call.what().equals("migrate")) {
            Optional<String> target = importer.filter(
                    other -> !other.equals(pod) && cluster.pods().contains(other));
            importer = target.isPresent() ? Optional.empty() : Optional.of(pod);
            target.ifPresent(to ->
                    migrates(cluster, pod, to, SlotRanges.parse(call.arguments().get(0))));
        }
    }

    @Override
    public void afterStep() {
        importer = Optional.empty();
    }

    private void migrates(TrueCluster cluster, String source, String target, SlotRanges slots) {
        SlotRanges ofTarget =
                cluster.slotsOf.getOrDefault(cluster.shardOf.getOrDefault(target, TrueCluster.SPARE), SlotRanges.NONE);
        int shard = cluster.servedBy(source);
        // Check only slots that leave their own shard. Slots that move back, or move on from a temporary owner, were
        // checked when they first left.
        boolean returns = slots.intersects(ofTarget) || !slots.intersects(cluster.slotsOf.get(shard));
        if (returns || !migrating.add(source)) {
            return;
        }
        run.findings.reach(CoverageGoal.MIGRATION, true);
        String worker = pods.machineOf(source);
        boolean asked =
                personsMaintenances(List.of(source)).anyMatch(spec -> Boolean.FALSE.equals(spec.getDemoteNode()));
        if (run.findings.exempts(Exemption.PERSON_ASKS_FOR_MIGRATION, asked)
                || run.findings.exempts(Exemption.WORKER_GOES_DOWN_REGARDLESS, run.doomed.contains(worker))) {
            return;
        }
        List<String> replicas = soundReplicas(cluster, shard, source);
        boolean tied = replicas.stream()
                .allMatch(replica -> pods.machineOf(replica).equals(worker)
                        && pods.scheduler().elsewhere(replica).isEmpty());
        if (!replicas.isEmpty()
                && !run.findings.exempts(Exemption.REPLICAS_CANNOT_LEAVE_WORKER, tied)
                && !run.findings.exempts(
                        Exemption.DRAINS_WAIT_FOR_EACH_OTHER,
                        replicas.stream().allMatch(replica -> awaitsHeldDrain(cluster, replica)))) {
            run.findings.violated(
                    Rule.NO_NEEDLESS_MIGRATION,
                    "the slots of " + source + " move, although " + replicas + " can take over or return");
        } else if (hasReplicaToJoin(cluster, shard, source)) {
            run.findings.violated(
                    Rule.NO_NEEDLESS_MIGRATION,
                    "the slots of " + source + " move, although its empty replica only has to be joined");
        } else if (isRefusedByBudget(source)) {
            run.findings.violated(
                    Rule.NO_NEEDLESS_MIGRATION,
                    "the slots of " + source + " move for an eviction that a budget refuses");
        }
    }

    private boolean hasReplicaToJoin(TrueCluster cluster, int shard, String primary) {
        boolean outside = cluster.members(shard).stream()
                .anyMatch(pod -> cluster.runsOutside(pod) && !pods.cordoned(pods.machineOf(pod)));
        return outside
                && !run.findings.exempts(Exemption.NO_SERVER_KNOWS_LOST_REPLICA, !cluster.servers.remembersLostNode())
                && !run.findings.exempts(
                        Exemption.PERSON_MAINTAINS_PRIMARY_WITHOUT_REPLICA,
                        personsMaintenances(List.of(primary)).findAny().isPresent());
    }

    private boolean awaitsHeldDrain(TrueCluster cluster, String replica) {
        String worker = pods.machineOf(replica);
        return pods.scheduler().stuck(replica)
                && cluster.pods().stream()
                        .anyMatch(pod -> pods.machineOf(pod).equals(worker)
                                && cluster.ownsSlots(pod)
                                && cluster.otherCopies(pod).isEmpty());
    }

    private void replicates(TrueCluster cluster, String node, String primary) {
        int shard = cluster.servedBy(primary);
        int home = cluster.shardOf.getOrDefault(node, shard);
        boolean follows =
                cluster.servers.slots(primary).intersects(cluster.slotsOf.getOrDefault(home, SlotRanges.NONE));
        if (home == shard
                || migratedTo.getOrDefault(node, home) == shard
                || cluster.primaryFor(node)
                        .filter(other -> cluster.servedBy(other) == shard)
                        .isPresent()
                || run.findings.exempts(Exemption.NODE_FOLLOWS_ITS_SLOTS, follows)) {
            return;
        }
        run.findings.reach(CoverageGoal.BORROWED_NODE, true);
        List<String> members = cluster.members(shard);
        List<String> concerned = Stream.concat(
                        members.stream(),
                        cluster.pods().stream()
                                .filter(pod -> cluster.primaryFor(pod).equals(Optional.of(primary))))
                .toList();
        if (run.findings.exempts(
                Exemption.PERSON_ASKS_FOR_SPARE,
                personsMaintenances(concerned).findAny().isPresent())) {
            return;
        }
        if (!soundReplicas(cluster, shard, primary).isEmpty()
                && concerned.stream().noneMatch(pod -> isImmobile(pod) || lately(immobileAt, pod))) {
            run.findings.violated(
                    Rule.NO_NEEDLESS_BORROWING,
                    node + " is borrowed for " + primary + ", although " + members + " can all run");
        } else if (isRefusedByBudget(primary) && !run.doomed.contains(pods.machineOf(primary))) {
            run.findings.violated(
                    Rule.NO_NEEDLESS_BORROWING,
                    node + " is borrowed for an eviction of " + primary + " that a budget refuses");
        }
    }

    /** Returns the other members of the shard that have a copy, or will have one once their drain, update or maintenance is over. */
    private List<String> soundReplicas(TrueCluster cluster, int shard, String primary) {
        return cluster.members(shard).stream()
                .filter(pod -> !pod.equals(primary)
                        && !cluster.isBroken(pod)
                        && !lately(brokenAt, pod)
                        && !cluster.servers.hasMigrated(pod))
                .toList();
    }

    private boolean isRefusedByBudget(String pod) {
        return !lately(allowedAt, pod)
                && !refusals.isUpdated(pod)
                && pods.cordoned(pods.machineOf(pod))
                && personsMaintenances(List.of(pod)).findAny().isEmpty();
    }

    private Stream<NodeMaintenanceSpec> personsMaintenances(List<String> ofPods) {
        return run.personsMaintenances.values().stream()
                .filter(spec -> ofPods.stream().anyMatch(pod -> run.names(spec, pod)));
    }
}
