package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAbsenceTimers;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.PendingDeletion;
import dev.redismaintenance.plan.Permissions;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import dev.redismaintenance.plan.replica.ShardCopies;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the servers that are down or do not replicate, and tells the planner which of them an automatic maintenance
 * should still wait for. For example, waiting for a restarting replica can save a slot migration. The result never
 * decides whether a pod may stop.
 *
 * @param forced whether the worker will shut down even if its pods have not been evicted. The maintenance then waits
 *     for nothing that a person has to fix
 */
record AbsentServerObserver(Kubernetes kubernetes, MaintenanceRequest self, MemberSearch members, boolean forced) {

    /**
     * How long to wait for an absent replica. A restarting pod has to be scheduled, get its volume and pull its image.
     * The time is an estimate, not a measurement.
     */
    private static final Duration REPLICA_TIME = Duration.ofMinutes(2);
    /**
     * How long to wait for an absent replica if the drain has a deadline. cluster-autoscaler and the notice of a spot
     * instance allow two minutes, and the slot migration after the wait needs most of that time.
     */
    private static final Duration REPLICA_TIME_WITH_DEADLINE = Duration.ofSeconds(30);
    /**
     * How long to wait for a replica to replace a failed primary. The election begins within seconds of the failure
     * ({@code clusterHandleSlaveFailover}), and a failover by the operator would disturb that election.
     */
    private static final Duration ELECTION_TIME = Duration.ofSeconds(15);

    Situation addTo(Situation s, ServerAbsenceTimers absences, Optional<PendingDeletion> deletion, Instant now)
            throws KubernetesException {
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
                view,
                m -> isLoadingOrSyncing(view, m)
                        || s.isAway(m.id())
                        || awaitsEviction(view, m)
                        || awaitsRepair.test(m));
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
        Predicate<Member> outOfTime = m -> !excused.contains(m.id())
                && (absent.get(m.id()).compareTo(patience) >= 0 || (!successors.isEmpty() && isLost(m)));
        Set<NodeId> overdue = ids(view, m -> replicas.contains(m.id()) && (s.isRemoved(m.id()) || outOfTime.test(m)));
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
                new EvictionConstraintsReader(kubernetes, self).of(s, forced),
                deletion,
                self.effective().stage() == MaintenanceStage.STALLED);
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

    /**
     * Returns the view with the servers' {@code cluster_state} corrected to ok, so that one failed shard does not block
     * the failovers of the others. With cluster-require-full-coverage, every server reports "fail" as soon as one shard
     * has failed, although the primaries still vote. A node without slots that the others regard as failing is not
     * corrected, because that node is really cut off.
     */
    private static ClusterView withoutStateOfFailedShards(ClusterView view) {
        return view.withReports(ids(view, m -> m.voter() || !m.failing()), (id, report) -> report.inOrder());
    }

    /**
     * Returns the replicas that share the primary's worker and that the drain is about to move to another worker. The
     * primary waits for these replicas. Without that wait, the primary's slots would be migrated.
     */
    private Set<NodeId> moving(Situation s, Set<NodeId> overdue) throws KubernetesException {
        Set<NodeId> moving = new HashSet<>();

        // The drain may never evict a replica that still runs on this worker. The primary therefore stops waiting for
        // that replica once the primary's own maintenance has stalled or has begun to migrate slots.
        boolean waits = self.isSaved() && !self.stage().stalled() && self.stage() != MaintenanceStage.MOVING_SLOTS;
        Optional<Member> primary = s.target()
                .filter(node -> node.voter() && !s.hasLeft() && self.wants() && self.scope() == MaintenanceScope.PART);
        for (Member replica : primary.map(p -> s.view().replicasOf(p.id())).orElse(List.of())) {
            Optional<PodFacts> asked = replica.pod()
                    .filter(this::isToStop)
                    .filter(pod -> replica.onMachineOf(primary.orElseThrow()) && !overdue.contains(replica.id()))
                    .filter(pod -> !replica.available()
                            || (waits && !ShardCopies.worksElsewhere(s.view(), primary.orElseThrow())));
            if (asked.isPresent() && EvictionCandidates.canRunElsewhere(kubernetes, self.namespace(), replica.name())) {
                moving.add(replica.id());
            }
        }
        return moving;
    }

    /**
     * Returns whether the pod is terminating or is expected to be evicted. That includes a pod in maintenance with no
     * pending eviction. Such a pod may have restarted on the same worker while the drain paused, and the drain's next
     * attempt will evict it again.
     */
    private boolean isToStop(PodFacts pod) {
        return pod.terminating()
                || pod.leave().request().isPresent()
                || (pod.closed() && self.requestedBy().isPresent());
    }

    private static Set<NodeId> ids(ClusterView view, Predicate<Member> which) {
        return view.all().stream().filter(which).map(Member::id).collect(Collectors.toSet());
    }

    /**
     * Returns whether the node is down or does not replicate, so that waiting for its return can make sense. A failed
     * primary without slots may return as a replica. It may also be a dead entry in {@code CLUSTER NODES}, so it is
     * included only if some pod could still bring it back.
     */
    private static boolean isAbsent(Situation s, Member m, List<PodFacts> stopped) {
        if (m.role() == Role.REPLICA) {
            return !m.available() || !m.receivesStream();
        }
        boolean mayReturn = m.pod().isPresent()
                || !stopped.isEmpty()
                // A person may be adding an empty server to the shard right now, to replace the failed node.
                || s.view().all().stream().anyMatch(node -> node.emptyPrimary() && node.available())
                || s.peers().stream().anyMatch(p -> p.node().equals(Optional.of(m.id())));
        return m.voter() ? s.view().down(m) : s.view().suspected(m) && mayReturn;
    }

    private boolean isLoadingOrSyncing(ClusterView view, Member m) {
        return m.report().filter(r -> r.loading() || r.replication().syncing()).isPresent()
                || m.primary()
                        .flatMap(view::member)
                        .filter(primary -> ShardCopies.isCopying(primary, m))
                        .isPresent()
                || members.error(m.name())
                        .filter(e -> e.kind() == ServerException.Kind.Loading)
                        .isPresent();
    }

    /**
     * Returns whether the operator has allowed the replica's pod to stop, but the pod still runs on its primary's
     * worker. The eviction alone will move this replica to another worker, where it can take over. The primary's
     * maintenance therefore waits for it without a time limit.
     */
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

    /**
     * Returns the empty servers outside the cluster that may be replacements for a lost copy of the pod's shard.
     * Servers that a maintenance will join to the cluster are left out.
     */
    private List<Member> unjoined(Situation s, List<PodFacts> stopped) {
        boolean lacksCopy = s.target().filter(Member::voter).stream()
                .flatMap(primary -> ShardCopies.of(s.view(), primary).stream())
                .anyMatch(m -> isLost(m)
                        && !s.isAway(m.id())
                        && !s.isRemoved(m.id())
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
        // An empty server suggests that a node has restarted without its data. But if there are as many stopped pods as
        // missing nodes, those nodes may still return, and the empty servers may be from a scale-up.
        long unknownPods = stopped.stream()
                .filter(pod -> s.view().ofPod(pod.name()).isEmpty())
                .count();
        return ids(s.view(), AbsentServerObserver::isLost).size() > unknownPods ? empty : List.of();
    }

    private static boolean isLost(Member m) {
        return !m.voter() && !m.reachable() && m.pod().isEmpty();
    }

    /**
     * Returns whether the replica cannot replicate for a known cause that a person can fix, such as a different
     * password or version. Waiting is then better than migrating, because the same cause would make the slot migration
     * or the migration back fail.
     */
    private static boolean hasKnownRepair(ClusterView view, Member replica) {
        return replica.reachable()
                && replica.primary()
                        .flatMap(view::member)
                        .flatMap(primary -> BrokenReplicationLink.cause(replica, primary))
                        .isPresent();
    }

    /**
     * Returns the failed primaries that no replica has replaced in time. The result is empty unless the other primaries
     * are healthy and form a majority, and no slot is being migrated.
     *
     * @param urgent true for a pod deletion, which cannot wait for an election. A failing primary is then returned at
     *     once if no node of its shard answers
     */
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
