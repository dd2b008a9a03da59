package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.tools.e2e.RollingResult.Turn;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Every machine of a cluster is serviced, one after another, while a client works; with a NodeMaintenance for each, or by nothing but
 * {@code kubectl drain}.
 */
final class RollingScenario {
    private final KubernetesClient client;
    private final Options options;
    private final RollingTrial roll;
    private final List<String> machines;
    private final RollingCluster cache;

    RollingScenario(KubernetesClient client, Options options, RollingTrial roll) {
        this.client = client;
        this.options = options;
        this.roll = roll;
        this.machines = machines(client);
        this.cache = new RollingCluster(client, roll.layout(), machines);
    }

    RollingResult run() {
        Cli.say("# %s", roll);
        try {
            cache.create();
            if (roll.way() == Way.AUTOMATIC) {
                cache.asksForMaintenance();
            }
            RollingResult row = serviced();
            Cli.say("# %s", RollingTable.line(row, Optional.empty()));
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

    private RollingResult serviced() {
        TrafficPod traffic = TrafficPod.start(options, cache.client());
        ClusterState before = ClusterState.of(cache.members());
        traffic.awaitWrites(500);
        if (roll.layout() == PodLayout.APART) {
            machines.forEach(machine -> Kube.typed("cordon", machine));
        }
        List<Turn> turns = new ArrayList<>();
        for (String machine : machines) {
            turns.add(serviced(machine));
            cache.members().awaitContainers();
            cache.members().settled();
            Installation.awaitReady();
        }
        ClusterState after = ClusterState.of(cache.members());
        traffic.awaitWrites(500);
        return new RollingResult(roll, turns, traffic.stop(), before, after);
    }

    private Turn serviced(String machine) {
        return switch (roll.way()) {
            case OURS -> maintained(machine);
            case AUTOMATIC -> drainedAndRestored(machine);
            case PLAIN_DRAIN -> drained(machine, Drain.SHORT);
        };
    }

    /**
     * Nobody makes a NodeMaintenance, and nobody deletes it. The first drain begins while no operator runs; where all machines are cordoned
     * by then, none could be started again.
     */
    private Turn drainedAndRestored(String machine) {
        boolean outage = machine.equals(machines.get(0)) && roll.layout() != PodLayout.APART;
        Turn turn = outage
                ? OperatorOutage.during(cache.members(), machine, () -> drained(machine, Drain.LONG))
                : drained(machine, Drain.LONG);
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

    private Turn maintained(String machine) {
        Maintenance maintenance = new Maintenance(client, "patch-" + machine, machine);
        maintenance.apply(evictPods());
        try {
            maintenance.awaitReady();
            return drained(machine, Drain.SHORT);
        } catch (Maintenance.Refused e) {
            Cli.say("# refused: %s", e.getMessage());
            Kube.typed("uncordon", machine);
            return new Turn(machine, false, 0);
        } finally {
            maintenance.end();
        }
    }

    private Turn drained(String machine, Duration atMost) {
        try {
            Drain drain = Drain.of(machine, atMost);
            if (drain.finished()) {
                options.power().ifPresent(program -> restarted(program, machine));
            }
            return new Turn(machine, drain.finished(), drain.attempts());
        } finally {
            Kube.typed("uncordon", machine);
        }
    }

    private static void restarted(String power, String machine) {
        Cli.say("# %s loses its power, and comes back", machine);
        List.of("stop", "start", "ready").forEach(command -> Cli.quiet(power, command, machine));
    }

    /** Where the operator knows the field. */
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

    /** All that pods can be scheduled to; the client runs on another one. */
    private static List<String> machines(KubernetesClient client) {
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
