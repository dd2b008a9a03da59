package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.Absences;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.replica.BrokenLink;
import dev.redismaintenance.plan.replica.ShardCopies;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Adds to the observation of an automatic maintenance for which servers it still waits. That chooses its way, and never decides a release.
 *
 * @param forced the worker goes down whether or not its pods have left, so nothing waits for a person
 */
record AutomaticSurvey(Kubernetes kubernetes, MaintenanceRequest self, MemberSearch members, boolean forced) {

    /** A restarting pod has to be scheduled, get its volume and pull its image. The time is an estimate, not a measurement. */
    private static final Duration REPLICA_TIME = Duration.ofMinutes(2);
    /** cluster-autoscaler and the notice of a spot instance leave two minutes, most of which the slots then need. */
    private static final Duration REPLICA_TIME_WITH_DEADLINE = Duration.ofSeconds(30);
    /** An election begins within seconds of the failure ({@code clusterHandleSlaveFailover}), and another failover would spoil it. */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(15);

    Situation addTo(Situation s, Absences absences, Instant now) throws KubernetesException {
        if (!self.automatic()) {
            return s;
        }
        ClusterView view = s.view();
        List<PodFacts> stopped = s.subject().stopped().all();
        List<Member> successors = unjoined(s, stopped);
        List<Member> unjoined = forced ? List.of() : successors;
        Predicate<Member> awaitsRepair =
                m -> (!forced && hasKnownRepair(view, m)) || (!unjoined.isEmpty() && isLost(m));
        Set<NodeId> excused = ids(
                view, m -> isWorking(view, m) || s.isAway(m.id()) || awaitsEviction(view, m) || awaitsRepair.test(m));
        Map<NodeId, Duration> absent = new HashMap<>();
        if (!view.blind()) {
            absent.putAll(absences.observe(ids(view, m -> isAbsent(s, m, stopped)), excused, now));
            s.target().filter(node -> node.voter() && self.wants()).ifPresent(primary -> {
                List<Member> copies = ShardCopies.of(view, primary);
                Set<NodeId> own = ids(view, m -> absent.containsKey(m.id()) && copies.contains(m));
                absent.putAll(absences.awaitedBy(primary.id(), now).observe(own, excused, now));
            });
        }
        Duration patience = forced || self.root().origin().deadline() ? REPLICA_TIME_WITH_DEADLINE : REPLICA_TIME;
        Set<NodeId> replicas = ids(view, m -> absent.containsKey(m.id()) && !m.voter() && !s.isAway(m.id()));
        Set<NodeId> overdue = ids(
                view,
                m -> replicas.contains(m.id())
                        && (absent.get(m.id()).compareTo(patience) >= 0 || (!successors.isEmpty() && isLost(m)))
                        && !excused.contains(m.id()));
        Set<NodeId> failed = self.requestedBy().isPresent()
                ? failedShards(view, absent, self.deletion().isPresent())
                : Set.of();
        AutomaticRequest request = new AutomaticRequest(
                self.requestedBy(),
                replicas.stream().filter(id -> !overdue.contains(id)).collect(Collectors.toSet()),
                overdue,
                failed,
                moving(s, overdue),
                unjoined,
                new CopyNeedSurvey(kubernetes, self).of(s, forced),
                deletion(s, now),
                self.effective().stage() == Stage.STALLED);
        Permissions rights = s.rights();
        return new Situation(
                failed.isEmpty() ? view : withoutStateOfFailedShards(view),
                s.subject(),
                s.others(),
                new Permissions(
                        rights.denied(),
                        rights.slotsDenied(),
                        rights.overrides(),
                        rights.keyLoss(),
                        Optional.of(request)),
                s.slots(),
                s.recorded(),
                s.remembered());
    }

    private Optional<PendingDeletion> deletion(Situation s, Instant now) throws KubernetesException {
        if (self.deletion().isEmpty()) {
            return Optional.empty();
        }
        boolean scaleDown = self.requestedBy().equals(Optional.of(LeaveRequest.Kind.ScaleDown));
        return Optional.of(new PendingDeletion(
                self.deletion().get().phase(s.pod(), now), scaleDown ? scaledAway(s.view()) : Set.of()));
    }

    /** A look at one shard knows the nodes of the other shards only by their addresses. */
    private Set<NodeId> scaledAway(ClusterView view) throws KubernetesException {
        List<PodFacts> removed = new ArrayList<>();
        for (PodFacts pod : kubernetes.pods(self.namespace())) {
            Optional<String> set = pod.reach().statefulSet();
            if (set.isPresent()
                    && kubernetes
                            .updateOf(self.namespace(), set.get())
                            .filter(plan -> plan.removes(pod))
                            .isPresent()) {
                removed.add(pod);
            }
        }
        return ids(
                view,
                m -> removed.stream()
                        .anyMatch(pod -> m.pod().isPresent()
                                ? m.name().equals(pod.name())
                                : pod.at(m.address().host())));
    }

    /**
     * With cluster-require-full-coverage every server reports a failed shard as its own failure, but it still votes. The state of a node
     * that the others have lost stays, because it shows that this node is cut off.
     */
    private static ClusterView withoutStateOfFailedShards(ClusterView view) {
        return view.withReports(ids(view, m -> m.voter() || !m.failing()), (id, report) -> report.inOrder());
    }

    /** Returns the replicas on the primary's own worker that it waits for. Without that wait, its slots would move. */
    private Set<NodeId> moving(Situation s, Set<NodeId> overdue) throws KubernetesException {
        Set<NodeId> moving = new HashSet<>();

        // a primary waits for a replica that has not begun to move only until its own maintenance stalls
        boolean waits = self.isSaved() && !self.stage().stalled() && self.stage() != Stage.MOVING_SLOTS;
        Optional<Member> primary =
                s.target().filter(node -> node.voter() && !s.hasLeft() && self.wants() && self.scope() == Scope.PART);
        for (Member replica : primary.map(p -> s.view().replicasOf(p.id())).orElse(List.of())) {
            Optional<PodFacts> asked = replica.pod()
                    .filter(this::isToLeave)
                    .filter(pod -> replica.onMachineOf(primary.orElseThrow()) && !overdue.contains(replica.id()))
                    .filter(pod -> !replica.available()
                            || (waits && !ShardCopies.worksElsewhere(s.view(), primary.orElseThrow())));
            if (asked.isPresent() && EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), replica.name())) {
                moving.add(replica.id());
            }
        }
        return moving;
    }

    /** A pod that was evicted can start on the same worker again while the drain pauses. The next attempt asks for it. */
    private boolean isToLeave(PodFacts pod) {
        return pod.terminating()
                || pod.leave().request().isPresent()
                || (pod.closed() && self.requestedBy().isPresent());
    }

    private static Set<NodeId> ids(ClusterView view, Predicate<Member> which) {
        return view.all().stream().filter(which).map(Member::id).collect(Collectors.toSet());
    }

    /** A failed primary without slots may be a replica by now. Its entry can also stay for ever, so some pod has to be on its way. */
    private static boolean isAbsent(Situation s, Member m, List<PodFacts> stopped) {
        if (m.role() == Role.REPLICA) {
            return !m.available() || !m.receivesStream();
        }
        boolean mayReturn = m.pod().isPresent()
                || !stopped.isEmpty()
                // a person may just be joining its successor, as ReplicaHold advises
                || s.view().all().stream().anyMatch(node -> node.emptyPrimary() && node.available())
                || s.peers().stream().anyMatch(p -> p.node().equals(Optional.of(m.id())));
        return m.voter() ? s.view().down(m) : s.view().suspected(m) && mayReturn;
    }

    private boolean isWorking(ClusterView view, Member m) {
        return m.report().filter(r -> r.loading() || r.replication().syncing()).isPresent()
                || m.primary()
                        .flatMap(view::member)
                        .filter(primary -> ShardCopies.isCopying(primary, m))
                        .isPresent()
                || members.error(m.name())
                        .filter(e -> e.kind() == ServerException.Kind.Loading)
                        .isPresent();
    }

    /** A released replica on its primary's worker needs only its eviction, however long the drain or a budget takes for that. */
    private boolean awaitsEviction(ClusterView view, Member replica) {
        return !forced
                && replica.pod()
                        .filter(pod -> pod.leave().released() && !pod.terminating())
                        .isPresent()
                && replica.primary()
                        .flatMap(view::member)
                        .filter(replica::onMachineOf)
                        .isPresent();
    }

    /** Returns the empty servers that may be the successors of a lost copy of the pod's shard, and that no maintenance will join. */
    private List<Member> unjoined(Situation s, List<PodFacts> stopped) {
        boolean lacksCopy = s.target().filter(Member::voter).stream()
                .flatMap(primary -> ShardCopies.of(s.view(), primary).stream())
                .anyMatch(m -> isLost(m)
                        && !s.isAway(m.id())
                        && s.peers().stream()
                                .noneMatch(p -> p.begun() && p.node().equals(Optional.of(m.id()))));
        List<Member> empty = members.emptySiblings().stream()
                .filter(probe -> lacksCopy
                        && probe.pod().mark().isEmpty()
                        && !probe.pod().terminating())
                .filter(probe -> s.peers().stream()
                        .noneMatch(
                                p -> p.begun() && p.podName().equals(probe.pod().name())))
                .flatMap(probe -> ViewBuilder.build(List.of(probe), Map.of()).all().stream())
                .toList();
        // the lost copy may also be in a pod that is down, and the empty servers belong to a scale-up
        long unknownPods = stopped.stream()
                .filter(pod -> s.view().ofPod(pod.name()).isEmpty())
                .count();
        return ids(s.view(), AutomaticSurvey::isLost).size() > unknownPods ? empty : List.of();
    }

    private static boolean isLost(Member m) {
        return !m.voter() && !m.reachable() && m.pod().isEmpty();
    }

    /** Another password or version fails a slot migration too, or its way back. */
    private static boolean hasKnownRepair(ClusterView view, Member replica) {
        return replica.reachable()
                && replica.primary()
                        .flatMap(view::member)
                        .flatMap(primary -> BrokenLink.cause(replica, primary))
                        .isPresent();
    }

    /** @param urgent a deletion cannot wait for an election, so a shard counts at once if no replica could be elected */
    private static Set<NodeId> failedShards(ClusterView view, Map<NodeId, Duration> absent, boolean urgent) {
        Predicate<Member> overdue =
                m -> absent.getOrDefault(m.id(), Duration.ZERO).compareTo(ELECTION_TIME) >= 0;
        Predicate<Member> down = m -> m.failing() && view.shardOf(m.id()).noneMatch(Member::reachable);
        Set<NodeId> failed = ids(view, m -> m.voter() && (overdue.test(m) || (urgent && down.test(m))));
        List<Member> others =
                view.voters().filter(m -> !failed.contains(m.id())).toList();
        boolean othersWork =
                others.size() >= view.quorum() && others.stream().allMatch(m -> m.reachable() && !m.failing());
        return othersWork && view.openSlots().isEmpty() && view.activeJobs().isEmpty() ? failed : Set.of();
    }
}
