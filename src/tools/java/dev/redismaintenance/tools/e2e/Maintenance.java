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
 * A NodeMaintenance as a person uses it: applied, waited for, deleted.
 *
 * @param name of the resource
 * @param node that is to be serviced
 */
record Maintenance(KubernetesClient client, String name, String node) {
    private static final Duration BOUND = Duration.ofMinutes(10);
    /** What is refused for so long will not be allowed by waiting. */
    private static final Duration REFUSED = Duration.ofSeconds(30);

    /** @param evictPods what the field of that name says; empty leaves it out */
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
     * @return how long it took
     * @throws Refused when it is stalled, and stays so
     */
    Duration awaitReady() {
        Duration took = Waiting.untilNothing("Ready=True of " + name, BOUND, () -> {
            condition(ConditionType.Stalled).filter(Maintenance::lasting).ifPresent(stalled -> {
                throw new Refused(stalled.getReason() + ": " + stalled.getMessage());
            });
            return condition(ConditionType.Ready).isPresent() ? Optional.empty() : Optional.of(told());
        });
        shown();
        return took;
    }

    /** @return how long it took until all was put back */
    Duration end() {
        shown();
        Cli.say("$ kubectl delete -f maintenance.yaml");
        Kube.in("delete", Installation.DEFINITION, name, "--wait=false");
        return Waiting.untilNothing(
                "the end of " + name, BOUND, () -> resource().isEmpty() ? Optional.empty() : Optional.of(told()));
    }

    /** What a story that failed half-way has left; nothing is restored then, for its servers go. */
    static void endAll(KubernetesClient client) {
        List<NodeMaintenance> left = client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems();
        for (NodeMaintenance maintenance : left) {
            Kube.in(
                    "patch",
                    Installation.DEFINITION,
                    maintenance.getMetadata().getName(),
                    "--type=merge",
                    "-p",
                    "{\"spec\":{\"skipShardsRestore\":true}}");
        }
        if (!left.isEmpty()) {
            Kube.in("delete", Installation.DEFINITION, "--all", "--timeout=60s");
        }
    }

    private Optional<NodeMaintenance> resource() {
        return Optional.ofNullable(client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .withName(name)
                .get());
    }

    /** Where it is True. */
    private Optional<Condition> condition(ConditionType type) {
        return resource()
                .map(NodeMaintenance::getStatus)
                .flatMap(status -> status.getConditions().stream()
                        .filter(c -> c.getType().equals(type.name()) && c.getStatus() == ConditionStatus.True)
                        .findFirst());
    }

    private static boolean lasting(Condition condition) {
        return Instant.parse(condition.getLastTransitionTime()).plus(REFUSED).isBefore(Instant.now());
    }

    private static void shown() {
        Cli.say("$ kubectl get rnm");
        Kube.in("get", Installation.DEFINITION).lines().forEach(line -> System.out.println("           " + line));
    }

    private static String told() {
        return Kube.in("get", Installation.DEFINITION, "-o", "yaml");
    }

    /** The operator says that it cannot be done, and why. */
    static final class Refused extends RuntimeException {
        private static final long serialVersionUID = 1;

        Refused(String message) {
            super(message);
        }
    }
}
