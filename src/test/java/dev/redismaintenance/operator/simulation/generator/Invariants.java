package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Call;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.snapshot.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the part of {@link Rule#INVARIANTS} that concerns the servers. At the end, it checks for
 * {@link Rule#EVERYTHING_ENDS} that no snapshot, label, cordon or changed setting is left behind.
 */
record Invariants(CaseRun run) implements Oracle {

    @Override
    public void afterStep() {
        // The operator renews a snapshot with two calls: it stores the new snapshot, and then deletes the old one. A
        // kill between the calls leaves both, so this check ignores snapshots that have been replaced.
        List<Snapshot> snapshots = run.namespace.kubernetes.snapshots(InMemoryKubernetes.NAMESPACE);
        Set<String> replaced =
                snapshots.stream().flatMap(s -> s.record().replaces().stream()).collect(Collectors.toSet());
        List<String> pods = snapshots.stream()
                .filter(s -> !replaced.contains(s.name()))
                .map(Snapshot::podLabel)
                .toList();
        if (Set.copyOf(pods).size() < pods.size()) {
            run.findings.violated(
                    Rule.INVARIANTS, "a pod has two snapshots: " + run.namespace.kubernetes.snapshotNames());
        }
        for (TrueCluster cluster : run.withShards()) {
            cluster.servers.broken(List.of()).stream()
                    .findFirst()
                    .ifPresent(broken -> run.findings.violated(Rule.INVARIANTS, broken));
        }
    }

    @Override
    public void beforeCommand(TrueCluster cluster, String pod, Call call) {
        if (call.what().equals("failover") && cluster.servers.operatorFailsOverBeside(pod)) {
            run.findings.violated(Rule.INVARIANTS, "a failover to " + pod + " is requested during another one");
        }
    }

    @Override
    public void beforeRepair(TrueCluster cluster, String pod, Call call) {
        beforeCommand(cluster, pod, call);
    }

    @Override
    public void atEnd() {
        SimulatedNamespace namespace = run.namespace;
        List<String> left = new ArrayList<>(namespace.kubernetes.snapshotNames());
        namespace.pods.marks().keySet().forEach(pod -> left.add("the label of " + pod));
        run.workers.stream()
                .filter(worker -> namespace.pods.cordoned(worker)
                        || !namespace
                                .kubernetes
                                .cordon(worker)
                                .orElseThrow()
                                .holders()
                                .isEmpty())
                .forEach(worker -> left.add("the cordon of " + worker));
        for (TrueCluster cluster : run.withShards()) {
            cluster.pods()
                    .forEach(pod ->
                            cluster.servers.changedSettings(pod).forEach(setting -> left.add(setting + " on " + pod)));
        }
        if (!left.isEmpty()) {
            run.findings.violated(Rule.EVERYTHING_ENDS, "left behind: " + left);
        }
    }
}
