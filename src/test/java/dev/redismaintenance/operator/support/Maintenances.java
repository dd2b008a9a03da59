package dev.redismaintenance.operator.support;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.resource.ConditionList;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** What a person does with NodeMaintenances in one namespace, and what they see. */
public final class Maintenances {
    /** For states that last. Requests to the API server are the largest cost of a scenario (measured). */
    private static final Duration POLL = Duration.ofMillis(200);
    /** For states that may pass. */
    private static final Duration QUICK_POLL = Duration.ofMillis(50);
    private static final Duration WITHOUT_PROGRESS = Duration.ofSeconds(90);
    public static final Duration LONGEST_MOVE = Duration.ofMinutes(5);

    private final KubernetesClient client;
    private final String namespace;

    public Maintenances(KubernetesClient client, String namespace) {
        this.client = client;
        this.namespace = namespace;
    }

    public void on(String name, String podName) {
        on(name, podName, spec -> { });
    }

    public void on(String name, String podName, Consumer<NodeMaintenanceSpec> more) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder().withName(name).withNamespace(namespace).build());
        NodeMaintenanceSpec spec = new NodeMaintenanceSpec();
        spec.setPodName(podName);
        more.accept(spec);
        m.setSpec(spec);
        client.resource(m).create();
    }

    /** As {@code kubectl patch} does it: whatever the operator writes into the status meanwhile. */
    public void edit(String name, Consumer<NodeMaintenanceSpec> change) {
        resource(name).edit(m -> {
            change.accept(m.getSpec());
            m.getMetadata().setResourceVersion(null);
            return m;
        });
    }

    public void mode(String name, Mode mode) {
        edit(name, spec -> spec.setMode(mode));
    }

    public void delete(String name) {
        resource(name).delete();
    }

    public Optional<NodeMaintenance> get(String name) {
        return Optional.ofNullable(resource(name).get());
    }

    private Resource<NodeMaintenance> resource(String name) {
        return client.resources(NodeMaintenance.class).inNamespace(namespace).withName(name);
    }

    public Optional<Condition> condition(String name, ConditionType type) {
        return get(name).map(NodeMaintenance::getStatus).flatMap(s -> ConditionList.find(s.getConditions(), type));
    }

    /** Waits until the operator has answered this generation with Ready=True for this reason. */
    public NodeMaintenance awaitReady(String name, Enum<?> reason) {
        return await(name, "Ready=True " + reason, POLL, m -> has(m, ConditionType.Ready, ConditionStatus.True, reason));
    }

    public NodeMaintenance awaitStalled(String name, Enum<?> reason) {
        return await(name, "Stalled=True " + reason, POLL, m -> has(m, ConditionType.Stalled, ConditionStatus.True, reason));
    }

    /** Waits until slots are on their way and have been counted. */
    public NodeMaintenance awaitMoving(String name) {
        return await(name, "moving", m -> m.getStatus().getMove() != null && m.getStatus().getMove().getTotalBytes() != null);
    }

    public NodeMaintenance await(String name, String what, Predicate<NodeMaintenance> seen) {
        return await(name, what, QUICK_POLL, seen);
    }

    private NodeMaintenance await(String name, String what, Duration interval, Predicate<NodeMaintenance> seen) {
        awaitState(name, what, Duration.ZERO, interval, found -> found.filter(m -> m.getStatus() != null)
                .filter(m -> Objects.equals(m.getStatus().getObservedGeneration(), m.getMetadata().getGeneration()))
                .filter(seen).isPresent());
        return get(name).orElseThrow();
    }

    public void awaitGone(String name) {
        awaitState(name, "gone", POLL, POLL, Optional::isEmpty);
    }

    /** The limit counts from the last slot that moved: key by key, a move can take over 90 s on a busy machine (measured). */
    private void awaitState(String name, String what, Duration delay, Duration interval, Predicate<Optional<NodeMaintenance>> reached) {
        Set<Integer> slotsLeft = new HashSet<>();
        AtomicLong progressed = new AtomicLong(System.nanoTime());
        Awaitility.await(name + ": " + what).atMost(LONGEST_MOVE).pollDelay(delay).pollInterval(interval).untilAsserted(() -> {
            Optional<NodeMaintenance> found = get(name);
            if (reached.test(found)) {
                return;
            }
            Optional<Integer> left = found.map(NodeMaintenance::getStatus).map(s -> s.getMove()).map(move -> move.getSlotsLeft());
            if (left.isPresent() && slotsLeft.add(left.get())) {
                progressed.set(System.nanoTime());
            }
            String state = name + " is not yet " + what + ": " + found.map(m -> String.valueOf(m.getStatus())).orElse("it does not exist");
            if (System.nanoTime() - progressed.get() > WITHOUT_PROGRESS.toNanos()) {
                throw new ConditionTimeoutException("after " + WITHOUT_PROGRESS.toSeconds() + " s without progress, " + state);
            }
            throw new AssertionError(state);
        });
    }

    public List<ConfigMap> snapshots() {
        return client.configMaps().inNamespace(namespace).withLabel("redis-maintenance.dev/snapshot").list().getItems();
    }

    public static boolean has(NodeMaintenance m, ConditionType type, ConditionStatus status, Enum<?> reason) {
        return ConditionList.find(m.getStatus().getConditions(), type)
                .filter(c -> c.getStatus() == status && c.getReason().equals(reason.name())).isPresent();
    }
}
