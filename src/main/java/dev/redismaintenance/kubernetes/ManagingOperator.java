package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesResourceUtil;
import java.util.Optional;
import java.util.function.Function;

/**
 * Identifies the other operator that manages a Redis pod, so that a message can ask the user to pause that operator.
 *
 * @param name describes the custom resource or the program that manages the pod, for messages
 * @param pause the command that pauses that operator for this cluster only; empty if no such command is known. The text
 *     may add an alternative for versions that ignore the command
 * @param paused whether a person has confirmed with {@link #PAUSED} that this operator is paused
 */
public record ManagingOperator(String name, Optional<String> pause, boolean paused) {
    /**
     * The annotation with which a person confirms the pause. The operator may not read the other operator's resources,
     * and they would not show a Deployment that is scaled to 0. The annotation is on the pod, so it ends with the pod.
     */
    public static final String PAUSED = "redis-maintenance.dev/operator-paused";

    public static final String ANY_PAUSE = "for example by scaling its Deployment to 0";

    private static final String MANAGED_BY = "app.kubernetes.io/managed-by";
    /**
     * A pod that is "managed by" Helm has no operator to pause, because Helm does not reconcile what it has installed.
     */
    private static final String HELM = "Helm";
    /** The label on the pods of a ValkeyCluster (valkey-io/valkey-operator). */
    private static final String VALKEY_CLUSTER = "valkey.io/cluster";
    /**
     * valkey-operator 0.5.0 ignores the pause annotation. Versions that obey the annotation set the condition
     * ReconciliationPaused, by which the user can tell the difference.
     */
    private static final String WITHOUT_VALKEY_PAUSE =
            " (if the ValkeyCluster gets no condition ReconciliationPaused, scale that operator's Deployment to 0 instead)";
    /** The API group of a RedisCluster (OT-CONTAINER-KIT/redis-operator). */
    private static final String REDIS_GROUP = "redis.redis.opstreelabs.in/";

    public ManagingOperator(String name, Optional<String> pause) {
        this(name, pause, false);
    }

    /** @param statefulSet finds a StatefulSet by its name, or returns empty if it may not be read */
    public static Optional<ManagingOperator> of(
            Pod pod, Function<String, Optional<? extends HasMetadata>> statefulSet) {
        Optional<OwnerReference> controller = controller(pod);
        Optional<HasMetadata> set =
                controller.filter(o -> o.getKind().equals("StatefulSet")).flatMap(o -> statefulSet.apply(o.getName()));
        Optional<OwnerReference> owner = set.flatMap(ManagingOperator::controller)
                .or(() -> controller.filter(o -> set.isEmpty() && !builtIn(o)));
        Optional<String> program = label(pod, MANAGED_BY)
                .or(() -> set.flatMap(s -> label(s, MANAGED_BY)))
                .filter(name -> !name.equals(HELM));
        boolean paused = Optional.ofNullable(pod.getMetadata().getAnnotations())
                .filter(annotations -> "true".equals(annotations.get(PAUSED)))
                .isPresent();
        return owner.map(o -> o.getKind() + " " + o.getName()
                        + program.map(p -> " (" + MANAGED_BY + ": " + p + ")").orElse(""))
                .or(() -> program.map(p -> "the pod (" + MANAGED_BY + ": " + p + ")"))
                .or(() -> label(pod, VALKEY_CLUSTER).map(cluster -> "ValkeyCluster " + cluster))
                .map(name -> new ManagingOperator(name, pause(pod, owner), paused));
    }

    /** Returns the end of a sentence that asks the user to pause the managing operator. */
    public String howToPause() {
        return pause.map(command -> "with: " + command).orElse(ANY_PAUSE);
    }

    /**
     * Returns whether the other operator is known to assign slots to an empty primary, which would undo a maintenance's
     * slot migration. That is true of valkey-operator and of OT-CONTAINER-KIT's redis-operator, the only two with a
     * known pause command.
     */
    public boolean refillsPrimaries() {
        return pause.isPresent();
    }

    /** Returns why the slots of the pod must not move yet, with the next step. Returns empty if they may move. */
    public Optional<String> awaitedPause(String namespace, String pod) {
        if (!refillsPrimaries() || paused) {
            return Optional.empty();
        }
        return Optional.of("the operator that manages " + name + " would move slots back to " + pod
                + " just before it stops. Pause that operator, " + howToPause()
                + ", and confirm that with: kubectl annotate -n " + namespace + " pod " + pod + " " + PAUSED + "=true");
    }

    /**
     * Returns the warning that the managing operator may abort the full sync of a replica. The redis-operator of
     * OT-CONTAINER-KIT sends CLUSTER REPLICATE to each replica whose link is down ({@code RepairStaleReplication}).
     */
    public String abortedSyncWarning() {
        return "The operator that manages " + name
                + " may abort each copy, by attaching the replica again. Pause it until the replica is in sync, "
                + howToPause();
    }

    private static Optional<String> pause(Pod pod, Optional<OwnerReference> owner) {
        String namespace = " -n " + pod.getMetadata().getNamespace() + " ";
        return label(pod, VALKEY_CLUSTER)
                .map(cluster -> "kubectl annotate" + namespace + "valkeycluster " + cluster
                        + " valkey.io/pause-reconciliation=true" + WITHOUT_VALKEY_PAUSE)
                .or(() -> owner.filter(o -> o.getApiVersion().startsWith(REDIS_GROUP)
                                && o.getKind().equals("RedisCluster"))
                        .map(o -> "kubectl annotate" + namespace + "rediscluster " + o.getName()
                                + " rediscluster.opstreelabs.in/skip-reconcile=true"));
    }

    private static boolean builtIn(OwnerReference owner) {
        return owner.getApiVersion().startsWith("apps/")
                || owner.getApiVersion().equals("v1");
    }

    /** Returns the owner that is the object's controller. */
    public static Optional<OwnerReference> controller(HasMetadata object) {
        return Optional.ofNullable(KubernetesResourceUtil.getControllerUid(object));
    }

    private static Optional<String> label(HasMetadata object, String name) {
        return Optional.ofNullable(object.getMetadata().getLabels()).map(labels -> labels.get(name));
    }
}
