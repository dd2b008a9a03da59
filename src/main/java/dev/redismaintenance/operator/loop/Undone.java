package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does somebody else take back what this maintenance has done? The operator of a cluster may give an emptied primary slots again, or attach
 * a node that has let go of its replica duty. Seen from a fresh view alone the first and the hundredth time look the same, and each round
 * copies a shard. So it is remembered: what was taken back once is done again; the second time it is left to a person.
 *
 * <p>A change of the resource begins anew. That slots came back twice stands in the status, for the process that comes after this one.
 */
final class Undone {
    private static final Logger LOG = LoggerFactory.getLogger(Undone.class);
    private static final Duration WITHIN = Duration.ofMinutes(10);
    private static final int ROUNDS = 2;

    private final Kubernetes kubernetes;
    private final Map<String, Past> pasts = new ConcurrentHashMap<>();

    /**
     * @param node     one that has lost its disk is another one, and is attached anew by ourselves
     * @param owned    its slots at the last look
     * @param left     slots that this process has moved away from it
     * @param free     it was no replica at the last look, and member of the cluster
     * @param refilled when it was given slots again
     * @param attached when it was made a replica again
     */
    private record Past(
            Long generation,
            Optional<NodeId> node,
            SlotRanges owned,
            SlotRanges left,
            boolean free,
            List<Instant> refilled,
            List<Instant> attached) {
        Past seen(Member target, Instant now) {
            boolean follows = target.role() == Role.REPLICA;
            SlotRanges given = target.slots().minus(owned).plus(target.slots().common(left));
            return new Past(
                    generation,
                    node,
                    target.slots(),
                    left.minus(given),
                    !follows && !target.isolated(),
                    given.isEmpty() ? refilled : with(refilled, now),
                    free && follows ? with(attached, now) : attached);
        }

        Past leaving(SlotRanges slots) {
            return new Past(generation, node, owned, left.plus(slots), free, refilled, attached);
        }

        private static List<Instant> with(List<Instant> before, Instant now) {
            return Stream.concat(before.stream().filter(at -> at.plus(WITHIN).isAfter(now)), Stream.of(now))
                    .toList();
        }
    }

    /** What has been taken back too often to be done once more. */
    record Finding(boolean refilled, boolean attached) {
        static final Finding NONE = new Finding(false, false);
    }

    Undone(Kubernetes kubernetes) {
        this.kubernetes = kubernetes;
    }

    /** Nothing is done any more until a person has acted. */
    Decision refusedSlots(NodeMaintenance resource, boolean promoted) {
        return refusal(
                resource,
                "was given slots again twice after they had moved away",
                promoted
                        ? ". If it was promoted because the other node of its shard failed each time, repair that node instead"
                        : "");
    }

    /** The same. */
    Decision refusedLabel(NodeMaintenance resource) {
        return refusal(resource, "lost its maintenance label twice", "");
    }

    private Decision refusal(NodeMaintenance resource, String what, String otherCause) {
        String pod = resource.getSpec().getPodName();
        Optional<ManagingOperator> keeper = keeper(resource.getMetadata().getNamespace(), pod);
        return new Decision.Refuse(
                Reason.UndoneByOthers,
                "pod " + pod + " " + what + ", "
                        + keeper.map(k -> "most likely by the operator that manages " + k.name())
                                .orElse("most likely by an operator of the cluster")
                        + ". Pause that operator until this maintenance is over, "
                        + keeper.flatMap(ManagingOperator::pause)
                                .map(command -> "with: " + command)
                                .orElse("for example by scaling its Deployment to 0")
                        + "; then change this NodeMaintenance, for example its reason, and it continues" + otherCause,
                List.of());
    }

    private Optional<ManagingOperator> keeper(String namespace, String pod) {
        try {
            return kubernetes.keeper(namespace, pod);
        } catch (KubernetesException e) {
            LOG.debug("who looks after pod {} is not known: {}", pod, e.getMessage());
            return Optional.empty();
        }
    }

    Finding look(NodeMaintenance resource, Situation s, Instant now) {
        String uid = resource.getMetadata().getUid();
        Long generation = resource.getMetadata().getGeneration();
        Optional<Member> target = s.target().filter(Member::reachable);
        if (!Intent.wants(resource) || Intent.dryRun(resource) || !s.begun()) {
            pasts.remove(uid);
            return Finding.NONE;
        }
        Past past = pasts.compute(uid, (same, p) -> {
            Past known =
                    p != null && p.generation().equals(generation) && p.node().equals(s.node())
                            ? p
                            : first(resource, s, now);
            return target.map(t -> known.seen(t, now)).orElse(known);
        });
        return new Finding(
                past.refilled().size() >= ROUNDS && target.filter(Member::voter).isPresent(),
                past.attached().size() >= ROUNDS);
    }

    private static Past first(NodeMaintenance resource, Situation s, Instant now) {
        boolean given = Reported.answered(resource)
                && ConditionList.find(resource, ConditionType.Stalled)
                        .filter(c -> c.getReason().equals(Reason.UndoneByOthers.name()))
                        .isPresent();
        return new Past(
                resource.getMetadata().getGeneration(),
                s.node(),
                s.target().map(Member::slots).orElse(SlotRanges.NONE),
                SlotRanges.NONE,
                false,
                given ? List.of(now, now) : List.of(),
                List.of());
    }

    /** A worker of this process has moved these. */
    void left(NodeMaintenance resource, Transfer moved) {
        pasts.computeIfPresent(
                resource.getMetadata().getUid(),
                (uid, past) ->
                        past.node().filter(moved.from()::equals).isPresent() ? past.leaving(moved.slots()) : past);
    }

    void forget(String uid) {
        pasts.remove(uid);
    }
}
