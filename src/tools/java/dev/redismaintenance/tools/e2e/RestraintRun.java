package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What the steps of one {@link RestraintCase} work with.
 *
 * @param cluster the case's cluster, which its steps create
 */
record RestraintRun(KubernetesClient client, MaintenanceHistory history, RestraintCluster cluster) {
    static final Duration TIMEOUT = Duration.ofMinutes(3);
    /**
     * The timeout for what the operator should do at once. It suffices on a busy machine, but is shorter than the
     * operator's own waits for a server, so a needless wait fails the test.
     */
    static final Duration AT_ONCE = Duration.ofSeconds(60);

    static final String SNAPSHOT = "redis-maintenance.dev/snapshot";

    /** Switches the operator on for the cluster, and waits until it has reported the condition {@code Protected}. */
    void protect() {
        Kube.typed(
                "--namespace",
                Kube.NAMESPACE,
                "annotate",
                "statefulset",
                cluster.name,
                "redis-maintenance.dev/automatic=true");
        Polling.untilNothing(
                "the first verdict",
                TIMEOUT,
                () -> verdict("Protected").isPresent() ? Optional.empty() : Optional.of("there is none"));
    }

    /** Waits for {@code Drainable=False} with these words, and returns its message. */
    String awaitNotDrainable(String... words) {
        return awaitMessage(
                "Drainable=False",
                AT_ONCE,
                () -> verdict("Drainable").stream()
                        .filter(verdict -> verdict.status() == ConditionStatus.False)
                        .map(ProtectedClusterStatus.ClusterCondition::message),
                words);
    }

    void awaitDrainable() {
        Polling.untilNothing(
                "Drainable=True",
                AT_ONCE,
                () -> Optional.of(verdict("Drainable").orElseThrow())
                        .filter(verdict -> verdict.status() != ConditionStatus.True)
                        .map(ProtectedClusterStatus.ClusterCondition::message));
    }

    private Optional<ProtectedClusterStatus.ClusterCondition> verdict(String type) {
        return Optional.ofNullable(client.resources(ProtectedCluster.class)
                        .inNamespace(Kube.NAMESPACE)
                        .withName(cluster.name)
                        .get())
                .map(ProtectedCluster::getStatus)
                .flatMap(status -> status.conditions().stream()
                        .filter(condition -> condition.type().equals(type))
                        .findFirst());
    }

    /** Waits for a message that has all these words, and returns it. */
    static String awaitMessage(String what, Duration atMost, Supplier<Stream<String>> messages, String... words) {
        List<String> found = new ArrayList<>();
        Polling.untilNothing(what + " with " + List.of(words), atMost, () -> {
            List<String> all = messages.get().toList();
            all.stream()
                    .filter(message -> Stream.of(words).allMatch(message::contains))
                    .forEach(found::add);
            return found.isEmpty() ? Optional.of("the messages are " + all) : Optional.empty();
        });
        Cli.say("# %s: %s", what, found.get(0));
        return found.get(0);
    }

    List<NodeMaintenance> maintenances() {
        return client.resources(NodeMaintenance.class)
                .inNamespace(Kube.NAMESPACE)
                .list()
                .getItems();
    }

    /** Returns the present message of each maintenance's {@code Ready}. */
    Stream<String> readyMessages() {
        return maintenances().stream()
                .flatMap(maintenance -> Stream.ofNullable(maintenance.getStatus()))
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> condition.getType().equals("Ready"))
                .map(condition -> condition.getMessage());
    }

    /** Returns the messages of the events with this reason that name the cluster or one of its pods. */
    Stream<String> events(String reason) {
        return client.v1().events().inNamespace(Kube.NAMESPACE).withField("reason", reason).list().getItems().stream()
                .map(Event::getMessage)
                .filter(message -> message.contains(cluster.name));
    }

    /** Drains only the pods of the cluster, so that the operator stays where it is. */
    void drain(String worker, Duration atMost) {
        Drain.untilFinished(worker, atMost, "--pod-selector=app=" + cluster.name);
    }

    void drain(String worker) {
        drain(worker, TIMEOUT);
    }

    HeldDrain beginDrain(String worker) {
        return new HeldDrain(new Evictions(client), worker, cluster.servers().on(worker));
    }

    /** Repeats the check for this long. */
    static void during(Duration time, Runnable check) {
        Instant end = Instant.now().plus(time);
        while (Instant.now().isBefore(end)) {
            check.run();
            Polling.pause(Evictions.RETRY);
        }
        check.run();
    }

    void awaitNoMaintenance() {
        Polling.untilNothing("the end of all maintenances", TIMEOUT, this::remaining);
    }

    Optional<String> remaining() {
        return Optional.of(maintenances().stream()
                        .map(maintenance -> maintenance.getMetadata().getName())
                        .toList())
                .filter(names -> !names.isEmpty())
                .map(names -> names + " remain");
    }

    /**
     * Fails unless all maintenances end, and the cluster is healthy and has all its keys. The pods in {@code outside}
     * are no longer members of the cluster.
     */
    void finish(String... outside) {
        awaitNoMaintenance();
        cluster.awaitHealthy(outside);
        cluster.requireAllKeys();
    }
}
