package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.api.PrintableText;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.plan.MaintenanceScope;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The NodeMaintenances that one with {@code nodeName} makes for the pods on its Kubernetes Node: each says the same but for the target,
 * and is owned by it.
 */
public final class Children {
    /** Keeps a NodeMaintenance until it is restored. A child has it from its creation, which saves the write of the SDK. */
    public static final String FINALIZER = "redis-maintenance.dev/restore";
    /** Whose turn it was: the last one leaves first. */
    static final String TURN = "redis-maintenance.dev/turn";
    /** On one that is to move to another Kubernetes Node and to serve there, for the others of its shard cannot leave before. */
    static final String MOVES = "redis-maintenance.dev/moves";
    /** A digest of what this one was handed on. A person may change it until the owner says something else. */
    static final String HANDED_ON = "redis-maintenance.dev/handed-on";
    /** The UID of the owner, which remains when a deletion with the policy Orphan removes the owner reference. */
    static final String OWNER = "redis-maintenance.dev/owner-uid";
    private static final int LONGEST_NAME = 253;

    private Children() {
    }

    /** Of the owner and the pod; where that is too long, or somebody else's, with a part that is the owner's alone. */
    private static String name(NodeMaintenance owner, String pod, List<NodeMaintenance> all) {
        String name = owner.getMetadata().getName() + "-" + pod;
        boolean taken = all.stream().anyMatch(m -> m.getMetadata().getName().equals(name) && !ownedBy(m, owner));
        String own = "-%08x".formatted((owner.getMetadata().getUid() + pod).hashCode());
        return !taken && name.length() <= LONGEST_NAME ? name : name.substring(0, Math.min(name.length(), LONGEST_NAME - own.length())) + own;
    }

    /** In the order of their turns. */
    public static List<NodeMaintenance> of(NodeMaintenance owner, List<NodeMaintenance> all) {
        return all.stream().filter(m -> ownedBy(m, owner)).sorted(Comparator.comparing(Children::turn).thenComparing(m -> m.getMetadata().getName())).toList();
    }

    /**
     * Where is the pod now? One that was made anew under another name is known by the mark that the pod's own maintenance has given it.
     *
     * @param maintenance that one; null where there is none yet
     */
    public static Optional<PodFacts> podOf(String maintenance, String pod, List<PodFacts> pods) {
        return pods.stream().filter(p -> p.name().equals(pod) || isMarkedBy(maintenance, p))
                .min(Comparator.comparing((PodFacts p) -> !p.running()).thenComparing(p -> !p.name().equals(pod)));
    }

    public static boolean isMarkedBy(String maintenance, PodFacts pod) {
        return pod.mark().map(Mark::owner).filter(owner -> owner.equals(maintenance)).isPresent();
    }

    /** Of two for one pod the one that is not ending. */
    public static NodeMaintenance ofPod(String pod, List<NodeMaintenance> children) {
        return children.stream().filter(c -> c.getSpec().getPodName().equals(pod)).min(Comparator.comparing(c -> c.isMarkedForDeletion()))
                .orElseThrow();
    }

    public static Optional<NodeMaintenance> owner(NodeMaintenance child, List<NodeMaintenance> all) {
        return all.stream().filter(m -> MaintenanceIntent.hasNodeName(m) && ownedBy(child, m)).findFirst();
    }

    public static boolean ownedBy(NodeMaintenance child, NodeMaintenance owner) {
        return !MaintenanceIntent.hasNodeName(child)
                && Optional.ofNullable(child.getMetadata().getOwnerReferences()).orElse(List.of()).stream()
                .filter(o -> Boolean.TRUE.equals(o.getController()) && owner.getKind().equals(o.getKind()))
                .map(OwnerReference::getUid).anyMatch(owner.getMetadata().getUid()::equals);
    }

    /** Returns whether the owner has created it, and it has no owner reference any more. */
    static boolean orphanOf(NodeMaintenance child, NodeMaintenance owner) {
        return !MaintenanceIntent.hasNodeName(child) && annotation(child, OWNER).equals(owner.getMetadata().getUid())
                && Optional.ofNullable(child.getMetadata().getOwnerReferences()).orElse(List.of()).isEmpty();
    }

    /**
     * Returns whether it was created for a pod of a worker, is not being deleted, and has no owner. A person's maintenance that was
     * restored from a backup is known by its name. It keeps these pods, so that they do not return while it creates their new resources.
     */
    public static boolean lacksOwner(NodeMaintenance child, List<NodeMaintenance> all) {
        boolean forWorker = !annotation(child, OWNER).isEmpty()
                || AutomaticMaintenance.is(child) && !AutomaticMaintenance.ofSinglePod(child);
        if (!forWorker || MaintenanceIntent.hasNodeName(child) || child.isMarkedForDeletion() || owner(child, all).isPresent()) {
            return false;
        }
        return AutomaticMaintenance.is(child) || all.stream().noneMatch(m -> MaintenanceIntent.hasNodeName(m) && MaintenanceIntent.wants(m)
                && child.getMetadata().getName().startsWith(m.getMetadata().getName() + "-" + child.getSpec().getPodName()));
    }

    static OwnerReference referenceTo(NodeMaintenance owner) {
        return new OwnerReferenceBuilder().withApiVersion(owner.getApiVersion()).withKind(owner.getKind())
                .withName(owner.getMetadata().getName()).withUid(owner.getMetadata().getUid()).withController(true).build();
    }

    public static int turn(NodeMaintenance child) {
        String text = annotation(child, TURN);
        // written by us; whatever else stands there comes last
        return text.matches("\\d{1,6}") ? Integer.parseInt(text) : Integer.MAX_VALUE;
    }

    /** What goes together with its pod? One that was made for a Kubernetes Node has a controller, and it is the only kind that has. */
    public static MaintenanceScope scope(NodeMaintenance m) {
        boolean part = Optional.ofNullable(m.getMetadata().getOwnerReferences()).orElse(List.of()).stream()
                .anyMatch(o -> Boolean.TRUE.equals(o.getController()) && m.getKind().equals(o.getKind()));
        if (!part) {
            return AutomaticMaintenance.ofSinglePod(m) ? MaintenanceScope.MOVE : MaintenanceScope.MACHINE;
        }
        return annotation(m, MOVES).isEmpty() ? MaintenanceScope.PART : MaintenanceScope.MOVE;
    }

    /**
     * @param moves whether its pod is to serve on another Kubernetes Node
     * @param all   NodeMaintenances of the namespace
     */
    public static NodeMaintenance make(NodeMaintenance owner, String pod, boolean moves, List<NodeMaintenance> all) {
        NodeMaintenance child = new NodeMaintenance();
        int turn = of(owner, all).stream().mapToInt(Children::turn).filter(t -> t < Integer.MAX_VALUE).max().orElse(0) + 1;
        child.setMetadata(new ObjectMetaBuilder().withNamespace(owner.getMetadata().getNamespace()).withName(name(owner, pod, all))
                .withAnnotations(Map.of(TURN, String.valueOf(turn), HANDED_ON, digest(owner, owner.getSpec().isDryRun())))
                .addToAnnotations(moves ? Map.of(MOVES, "true") : Map.of()).withLabels(AutomaticMaintenance.labels(owner))
                .addToAnnotations(OWNER, owner.getMetadata().getUid()).withOwnerReferences(referenceTo(owner))
                .withFinalizers(FINALIZER).build());
        child.setSpec(spec(owner.getSpec(), pod));
        return child;
    }

    /** On the way out it says nothing whether that is a dry run: which of these stand still for it is asked of each. */
    public static boolean knows(NodeMaintenance child, NodeMaintenance owner) {
        boolean dryRun = owner.getSpec().isDryRun();
        String known = annotation(child, HANDED_ON);
        return known.equals(digest(owner, dryRun)) || !MaintenanceIntent.wants(owner) && known.equals(digest(owner, !dryRun));
    }

    /**
     * Says what the owner says now; which snapshot to restore from was said to this one alone. One that a dry run of leaving has stopped on its way
     * in does not set out again before it is ended.
     */
    public static NodeMaintenance told(NodeMaintenance child, NodeMaintenance owner) {
        NodeMaintenance fresh = Serialization.clone(child);
        NodeMaintenanceSpec spec = spec(owner.getSpec(), child.getSpec().getPodName());
        spec.setDryRun(MaintenanceIntent.wants(owner) ? owner.getSpec().isDryRun()
                : child.getSpec().isDryRun() || MaintenanceIntent.dryRun(owner));
        if (!spec.isSkipShardsRestore()) {
            spec.setSnapshotName(child.getSpec().getSnapshotName());
        }
        if (owner.isMarkedForDeletion()) {
            // the mode says whether the pod has its turn (CascadingDeletion)
            spec.setMode(child.getSpec().getMode());
        }
        fresh.setSpec(spec);
        Map<String, String> annotations = new HashMap<>(Optional.ofNullable(child.getMetadata().getAnnotations()).orElse(Map.of()));
        annotations.put(HANDED_ON, digest(owner, spec.isDryRun()));
        fresh.getMetadata().setAnnotations(annotations);
        return fresh;
    }

    /**
     * It is On until its turn to end has come. Gates to pass over are not copied: they are read from the owner, where who may set
     * them did so. Nor is whether pods are evicted: the owner evicts them. What the owner has begun is not given up half-way.
     */
    static NodeMaintenanceSpec spec(NodeMaintenanceSpec owner, String pod) {
        NodeMaintenanceSpec spec = Serialization.clone(owner);
        spec.setNodeName(null);
        spec.setPodName(pod);
        spec.setMode(Mode.On);
        spec.setOverrideGates(List.of());
        spec.setEvictPods(null);
        spec.setGiveUpWhenRefused(false);
        // the owner may be older than the rule against control characters
        spec.setReason(PrintableText.of(owner.getReason()));
        return spec;
    }

    private static String digest(NodeMaintenance owner, boolean dryRun) {
        NodeMaintenanceSpec spec = spec(owner.getSpec(), "");
        spec.setDryRun(dryRun);
        return "%08x".formatted(Serialization.asJson(spec).hashCode());
    }

    private static String annotation(NodeMaintenance m, String name) {
        return MaintenanceIntent.annotation(m, name).orElse("");
    }
}
