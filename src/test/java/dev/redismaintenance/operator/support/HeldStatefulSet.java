package dev.redismaintenance.operator.support;

import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.ground.PodController;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.drains.DisruptionPolicy;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.plan.machine.DrainForecast;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Runs an operator for the protected StatefulSet {@code cache}. The test acts as the StatefulSet controller, and calls
 * the webhook in place of the API server.
 */
public final class HeldStatefulSet implements AutoCloseable {
    public static final String FIRST = "v1";
    private static final String REVISION = "controller-revision-hash";
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Ground ground;
    private final Map<String, Pod> firstPods;
    private final RunningOperator operator;
    private final DisruptionPolicy webhook;

    /** The pods must exist already, and must have been prepared with {@link #member}. */
    public HeldStatefulSet(Ground ground) {
        this.ground = ground;
        firstPods = pods().stream()
                .collect(Collectors.toMap(pod -> pod.getMetadata().getName(), pod -> pod));
        ground.client
                .resource(Serialization.unmarshal(
                        """
                        apiVersion: apps/v1
                        kind: StatefulSet
                        metadata: {name: cache, namespace: %s, annotations: {%s: "true"}}
                        spec:
                          replicas: %d
                          selector: {matchLabels: {app: cache}}
                          template: {metadata: {labels: {app: cache}}, spec: {containers: [{name: server, image: valkey}]}}
                        """.formatted(ground.namespace, AutomaticOptIn.ANNOTATION, firstPods.size()),
                        StatefulSet.class))
                .create();
        wants(FIRST);
        operator = RunningOperator.automatic(ground.client, ground.namespace, Scene.QUICK);
        webhook = operator.webhook(ground.client);
    }

    public static Pod member(Pod pod) {
        return new PodBuilder(PodController.owned(pod))
                .editMetadata()
                .addToLabels(REVISION, FIRST)
                .endMetadata()
                .build();
    }

    /** Gives the StatefulSet a new update revision, as a change of its pod template does. */
    public void wants(String revision) {
        ground.client
                .apps()
                .statefulSets()
                .inNamespace(ground.namespace)
                .withName("cache")
                .editStatus(set -> new StatefulSetBuilder(set)
                        .editOrNewStatus()
                        .withObservedGeneration(set.getMetadata().getGeneration())
                        .withReplicas(firstPods.size())
                        .withUpdateRevision(revision)
                        .endStatus()
                        .build());
    }

    /**
     * Repeats the request until the webhook's refusal matches {@code wanted}, and returns that refusal. An empty text
     * means that the webhook allows the request.
     */
    public String ask(String pod, Disruption.Kind kind, Predicate<String> wanted) {
        Disruption request = new Disruption(ground.namespace, pod, Optional.empty(), kind, false, false);
        return Awaitility.await("the answer about " + pod)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .until(
                        () -> webhook.answer(request, Duration.ofSeconds(5))
                                .join()
                                .refusal()
                                .orElse(""),
                        wanted);
    }

    /**
     * Waits until the webhook allows the deletion of the pod, and then replaces the pod with a pod of this revision.
     */
    public void update(String name, String revision, UnaryOperator<Pod> change) {
        ask(name, Disruption.Kind.CONTROLLER_DELETION, answer -> !answer.isEmpty());
        ask(name, Disruption.Kind.CONTROLLER_DELETION, String::isEmpty);
        var pod = ground.client.pods().inNamespace(ground.namespace).withName(name);
        pod.delete();
        Awaitility.await("the end of " + name).atMost(PATIENCE).until(() -> pod.get() == null);
        Pod first = firstPods.get(name);
        ground.client
                .resource(change.apply(new PodBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName(name)
                        .withLabels(first.getMetadata().getLabels())
                        .addToLabels(REVISION, revision)
                        .withOwnerReferences(first.getMetadata().getOwnerReferences())
                        .endMetadata()
                        .withSpec(first.getSpec())
                        .build()))
                .create();
        Awaitility.await("the start of " + name)
                .atMost(PATIENCE)
                .until(() -> PodReader.read(pod.get()).ready());
    }

    /** Returns the operator's predictions of whether each worker can be drained. */
    public List<DrainForecast> forecasts() throws KubernetesException {
        return operator.preview()
                .of(ground.namespace, pods().stream().map(PodReader::read).toList(), true, new ServerAnswerCache());
    }

    public List<String> steps() {
        return operator.steps();
    }

    private List<Pod> pods() {
        return ground.client
                .pods()
                .inNamespace(ground.namespace)
                .withLabel("app", "cache")
                .list()
                .getItems();
    }

    @Override
    public void close() {
        operator.close();
    }
}
