package dev.redismaintenance.ground;

import io.fabric8.kubernetes.api.model.BindingBuilder;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.readiness.Readiness;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the controller manager and the scheduler, which the test's API server lacks. It recreates deleted pods, binds each to the
 * schedulable Kubernetes Node with the fewest pods, and updates the status of PodDisruptionBudgets.
 */
public final class PodController implements AutoCloseable {
    private static final int EVERY_MILLIS = 200;

    private final KubernetesClient client;
    private final String namespace;
    private final int perMachine;
    private final Map<String, Pod> templates = new TreeMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "pod controller");
        thread.setDaemon(true);
        return thread;
    });

    /**
     * Starts the controller for one namespace.
     *
     * @param perMachine the number of pods that fit on a worker, as with required anti-affinity
     */
    public PodController(KubernetesClient client, String namespace, int perMachine) {
        this.client = client;
        this.namespace = namespace;
        this.perMachine = perMachine;
        for (Pod pod : pods()) {
            templates.put(
                    pod.getMetadata().getName(),
                    new PodBuilder()
                            .withNewMetadata()
                            .withNamespace(namespace)
                            .withName(pod.getMetadata().getName())
                            .withLabels(pod.getMetadata().getLabels())
                            .withOwnerReferences(pod.getMetadata().getOwnerReferences())
                            .endMetadata()
                            .withSpec(pod.getSpec())
                            .editSpec()
                            .withNodeName(null)
                            .endSpec()
                            .build());
        }
        timer.scheduleWithFixedDelay(this::reconcile, 0, EVERY_MILLIS, TimeUnit.MILLISECONDS);
    }

    /**
     * Gives the pod an owner reference, for use with {@link ClusterSpec#pods}. The operator never evicts a pod without
     * an owner.
     */
    public static Pod owned(Pod pod) {
        return new PodBuilder(pod)
                .editMetadata()
                .withOwnerReferences(new OwnerReferenceBuilder()
                        .withApiVersion("apps/v1")
                        .withKind("StatefulSet")
                        .withName("cache")
                        .withUid("00000000-0000-0000-0000-000000000001")
                        .withController(true)
                        .build())
                .endMetadata()
                .build();
    }

    /** Creates a PodDisruptionBudget for all pods. */
    public void budget(int maxUnavailable) {
        client.resource(new PodDisruptionBudgetBuilder()
                        .withNewMetadata()
                        .withNamespace(namespace)
                        .withName("cache")
                        .endMetadata()
                        .withNewSpec()
                        .withNewMaxUnavailable(maxUnavailable)
                        .withNewSelector()
                        .addToMatchLabels("app", "cache")
                        .endSelector()
                        .endSpec()
                        .build())
                .create();
    }

    private List<Pod> pods() {
        return client.pods().inNamespace(namespace).list().getItems();
    }

    private void reconcile() {
        try {
            List<Pod> all = pods();
            budgets().forEach(budget -> updateBudgetStatus(budget, all));
            for (Pod template : templates.values()) {
                Optional<Pod> pod = all.stream()
                        .filter(p -> p.getMetadata()
                                .getName()
                                .equals(template.getMetadata().getName()))
                        .findFirst();
                if (pod.isEmpty()) {
                    client.resource(template).create();
                } else if (pod.get().getSpec().getNodeName() == null
                        && pod.get().getMetadata().getDeletionTimestamp() == null) {
                    chooseNode(all)
                            .ifPresent(node -> client.bindings()
                                    .inNamespace(namespace)
                                    .resource(new BindingBuilder()
                                            .withNewMetadata()
                                            .withNamespace(namespace)
                                            .withName(pod.get().getMetadata().getName())
                                            .endMetadata()
                                            .withNewTarget()
                                            .withKind("Node")
                                            .withName(node)
                                            .endTarget()
                                            .build())
                                    .create());
                    return;
                }
            }
        } catch (KubernetesClientException e) {
            // The write had a conflict, or the test is ending. The next run tries again.
        }
    }

    private Optional<String> chooseNode(List<Pod> all) {
        return client.nodes().list().getItems().stream()
                .filter(n -> !Boolean.TRUE.equals(n.getSpec().getUnschedulable()))
                .map(n -> n.getMetadata().getName())
                .filter(node -> podsOn(all, node) < perMachine)
                .min(Comparator.comparingLong((String node) -> podsOn(all, node))
                        .thenComparing(node -> node));
    }

    private static long podsOn(List<Pod> all, String node) {
        return all.stream().filter(p -> node.equals(p.getSpec().getNodeName())).count();
    }

    private List<PodDisruptionBudget> budgets() {
        return client.policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(namespace)
                .list()
                .getItems();
    }

    private void updateBudgetStatus(PodDisruptionBudget budget, List<Pod> all) {
        int healthy = (int) all.stream()
                .filter(p -> p.getMetadata().getDeletionTimestamp() == null && Readiness.isPodReady(p))
                .count();
        int desired = templates.size() - budget.getSpec().getMaxUnavailable().getIntVal();
        client.resource(new PodDisruptionBudgetBuilder(budget)
                        .withNewStatus()
                        .withObservedGeneration(budget.getMetadata().getGeneration())
                        .withExpectedPods(templates.size())
                        .withDesiredHealthy(desired)
                        .withCurrentHealthy(healthy)
                        .withDisruptionsAllowed(Math.max(0, healthy - desired))
                        .endStatus()
                        .build())
                .updateStatus();
    }

    @Override
    public void close() {
        timer.shutdownNow();
        try {
            timer.awaitTermination(EVERY_MILLIS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
