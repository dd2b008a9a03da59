package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies, awaits and deletes a NodeMaintenance as a user would.
 *
 * @param name the name of the resource
 * @param node the Kubernetes Node to service
 */
record Maintenance(KubernetesClient client, String name, String node) {
    private static final Duration TIMEOUT = Duration.ofMinutes(10);
    /**
     * If a NodeMaintenance has {@code Stalled=True} for this long, the test stops waiting and reports it as refused.
     */
    private static final Duration REFUSED_AFTER = Duration.ofSeconds(30);

    /** @param evictPods the value of {@code spec.evictPods}; empty omits the field */
    void apply(Optional<String> evictPods) {
        Cli.say(
                "$ kubectl apply -f maintenance.yaml   # nodeName: %s%s",
                node, evictPods.map(value -> ", evictPods: " + value).orElse(""));
        Kube.apply(Manifest.of(
                "maintenance",
                Map.of(
                        "NAME",
                        name,
                        "NODE",
                        node,
                        "EVICT_PODS",
                        evictPods.map(value -> "evictPods: " + value + ", ").orElse(""))));
    }

    /**
     * Waits for {@code Ready=True} and returns the time that it took.
     *
     * @throws Refused if the maintenance stays stalled
     */
    Duration awaitReady() {
        Duration took = Waiting.untilNothing("Ready=True of " + name, TIMEOUT, () -> {
            trueCondition(ConditionType.Stalled)
                    .filter(Maintenance::isPersistent)
                    .ifPresent(stalled -> {
                        throw new Refused(stalled.getReason() + ": " + stalled.getMessage());
                    });
            return trueCondition(ConditionType.Ready).isPresent() ? Optional.empty() : Optional.of(statusYaml());
        });
        printStatus();
        return took;
    }

    /** Deletes the resource and returns the time until everything was restored. */
    Duration end() {
        printStatus();
        Cli.say("$ kubectl delete -f maintenance.yaml");
        Kube.in("delete", Installation.DEFINITION, name, "--wait=false");
        return Waiting.untilNothing(
                "the end of " + name,
                TIMEOUT,
                () -> resource().isEmpty() ? Optional.empty() : Optional.of(statusYaml()));
    }

    /**
     * Deletes the maintenances that a failed scenario left behind. Nothing is restored, because the servers are deleted
     * next.
     */
    static void endAll(KubernetesClient client) {
        if (client.apiextensions()
                        .v1()
                        .customResourceDefinitions()
                        .withName(Installation.DEFINITION)
                        .get()
                == null) {
            return;
        }
        List<NodeMaintenance> left = client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems();
        left.forEach(maintenance -> skipRestore(maintenance.getMetadata().getName()));
        if (!left.isEmpty()) {
            Kube.in("delete", Installation.DEFINITION, "--all", "--timeout=60s");
        }
    }

    /**
     * Tells the operator not to restore the cluster. The NodeMaintenance can be gone already, because the operator
     * deletes automatic ones by itself.
     */
    private static void skipRestore(String name) {
        try {
            Kube.in(
                    "patch",
                    Installation.DEFINITION,
                    name,
                    "--type=merge",
                    "-p",
                    "{\"spec\":{\"skipShardsRestore\":true}}");
        } catch (IllegalStateException e) {
            if (!e.getMessage().contains("(NotFound)")) {
                throw e;
            }
        }
    }

    private Optional<NodeMaintenance> resource() {
        return Optional.ofNullable(client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .withName(name)
                .get());
    }

    /** Returns the condition if its status is True. */
    Optional<Condition> trueCondition(ConditionType type) {
        return resource()
                .map(NodeMaintenance::getStatus)
                .flatMap(status -> status.getConditions().stream()
                        .filter(c -> c.getType().equals(type.name()) && c.getStatus() == ConditionStatus.True)
                        .findFirst());
    }

    private static boolean isPersistent(Condition condition) {
        return Instant.parse(condition.getLastTransitionTime())
                .plus(REFUSED_AFTER)
                .isBefore(Instant.now());
    }

    private static void printStatus() {
        Cli.say("$ kubectl get rnm");
        Kube.in("get", Installation.DEFINITION).lines().forEach(line -> System.out.println("           " + line));
    }

    private static String statusYaml() {
        return Kube.in("get", Installation.DEFINITION, "-o", "yaml");
    }

    /** Carries the operator's reason for refusing the maintenance. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }
}
