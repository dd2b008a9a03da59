package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.tools.e2e.RollingResult.WorkerResult;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Services every worker in turn under client traffic: with a NodeMaintenance for each, or with {@code kubectl drain}
 * alone.
 */
final class RollingScenario {
    private final KubernetesClient client;
    private final Options options;
    private final RollingTrial trial;
    private final List<String> machines;
    private final RollingCluster cache;

    RollingScenario(KubernetesClient client, Options options, RollingTrial trial) {
        this.client = client;
        this.options = options;
        this.trial = trial;
        this.machines = machines(client);
        this.cache = new RollingCluster(client, trial.layout(), machines);
    }

    RollingResult run() {
        Cli.say("# %s", trial);
        try {
            cache.create();
            if (trial.way() == Way.AUTOMATIC) {
                cache.enableAutomaticMaintenance();
            }
            RollingResult row = serviceAll();
            Cli.say("# %s", RollingTable.line(row));
            row.client().errors().forEach(error -> Cli.say("#   %s", error));
            return row;
        } finally {
            if (!options.keep()) {
                Maintenance.endAll(client);
                machines.forEach(machine -> Kube.ctl("uncordon", machine));
                cache.delete();
            }
        }
    }

    private RollingResult serviceAll() {
        TrafficPod traffic = TrafficPod.start(options, cache.client());
        ClusterState before = ClusterState.of(cache.servers());
        traffic.awaitWrites(500);
        if (trial.layout() == PodLayout.APART) {
            machines.forEach(machine -> Kube.typed("cordon", machine));
        }
        List<WorkerResult> turns = new ArrayList<>();
        for (String machine : machines) {
            turns.add(service(machine));
            cache.servers().awaitContainers();
            cache.servers().settled();
            Installation.awaitReady();
        }
        ClusterState after = ClusterState.of(cache.servers());
        traffic.awaitWrites(500);
        return new RollingResult(trial, turns, traffic.stop(), before, after);
    }

    private WorkerResult service(String machine) {
        return switch (trial.way()) {
            case OURS -> maintainAndDrain(machine);
            case AUTOMATIC -> drainAutomatically(machine);
            case PLAIN_DRAIN -> drainAndUncordon(machine, Drain.SHORT);
        };
    }

    /**
     * Lets the operator create and delete the NodeMaintenance. The first drain begins while no operator pod runs. That
     * outage is left out when all workers are cordoned, because the operator's pods could not be scheduled again.
     */
    private WorkerResult drainAutomatically(String machine) {
        boolean outage = machine.equals(machines.get(0)) && trial.layout() != PodLayout.APART;
        WorkerResult turn = outage
                ? OperatorOutage.during(cache.servers(), machine, () -> drainAndUncordon(machine, Drain.LONG))
                : drainAndUncordon(machine, Drain.LONG);
        Waiting.untilNothing(
                "the end of the automatic maintenance",
                Drain.LONG,
                () -> Optional.ofNullable(client.resources(NodeMaintenance.class)
                                .inNamespace(Kube.NAMESPACE)
                                .withName(machine)
                                .get())
                        .map(m -> String.valueOf(m.getStatus())));
        return turn;
    }

    private WorkerResult maintainAndDrain(String machine) {
        Maintenance maintenance = new Maintenance(client, "patch-" + machine, machine);
        maintenance.apply(evictPods());
        try {
            maintenance.awaitReady();
            return drainAndUncordon(machine, Drain.SHORT);
        } catch (Maintenance.Refused e) {
            Cli.say("# refused: %s", e.getMessage());
            Kube.typed("uncordon", machine);
            return new WorkerResult(machine, false, 0);
        } finally {
            maintenance.end();
        }
    }

    private WorkerResult drainAndUncordon(String machine, Duration atMost) {
        try {
            Drain drain = Drain.of(machine, atMost);
            if (drain.finished()) {
                options.power().ifPresent(program -> powerCycle(program, machine));
            }
            return new WorkerResult(machine, drain.finished(), drain.attempts());
        } finally {
            Kube.typed("uncordon", machine);
        }
    }

    private static void powerCycle(String power, String machine) {
        Cli.say("# %s loses its power, and comes back", machine);
        List.of("stop", "start", "ready").forEach(command -> Cli.quiet(power, command, machine));
    }

    /** Returns the value for {@code spec.evictPods}: {@code Always}, or empty if the installed CRD lacks that field. */
    private Optional<String> evictPods() {
        boolean known = client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName(Installation.DEFINITION)
                .get()
                .getSpec()
                .getVersions()
                .get(0)
                .getSchema()
                .getOpenAPIV3Schema()
                .getProperties()
                .get("spec")
                .getProperties()
                .containsKey("evictPods");
        return known ? Optional.of("Always") : Optional.empty();
    }

    /** Returns the schedulable Nodes. The client runs on another Node. */
    static List<String> machines(KubernetesClient client) {
        List<Node> nodes = client.nodes().list().getItems();
        List<String> machines = nodes.stream()
                .filter(node -> !Boolean.TRUE.equals(node.getSpec().getUnschedulable())
                        && node.getSpec().getTaints().stream()
                                .noneMatch(taint -> taint.getEffect().startsWith("No")))
                .map(node -> node.getMetadata().getName())
                .sorted()
                .toList();
        if (machines.size() != Cache.PRIMARIES || nodes.size() == machines.size()) {
            throw new IllegalStateException(
                    "to service all machines takes three Nodes that pods can be scheduled to, and for the client "
                            + "the control plane's; here are "
                            + machines + " of " + nodes.size());
        }
        return machines;
    }
}
