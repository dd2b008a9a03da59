package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.snapshot.SnapshotMap;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Carries out one step: a few calls, none of which waits for an outcome. Whether it worked shows the next look. */
public record StepRunner(Kubernetes kubernetes, Servers servers, OperatorMemory memory) {
    public void run(Step step, Observation seen, Instant now) throws KubernetesException, ServerException {
        Request request = seen.request(now);
        String namespace = seen.asked().namespace();
        NamespaceMemory known = memory.of(namespace);
        String pod = seen.asked().pod();
        Optional<Recorded> recorded = seen.situation().recorded();
        PodSnapshotWriter records = new PodSnapshotWriter(kubernetes, namespace);
        switch (step) {
            case Step.TakeSnapshot s -> {
                if (s.replace().isPresent()) {
                    kubernetes.deleteSnapshot(namespace, s.replace().get());
                }
                records.admit(seen.asked(), seen, now);
            }
            case Step.UpdateRecord _ -> records.update(seen.live().orElseThrow());
            case Step.LeaveRecord _ -> records.leave(seen.live().orElseThrow(), request.uid());
            case Step.RecordSnapshot s ->
                    kubernetes.createSnapshot(namespace, s.name(), SnapshotMap.REQUESTED,
                            PodSnapshotWriter.placement(seen.asked(), seen, now));
            case Step.WriteMark s -> kubernetes.mark(namespace, request.podName(), s.mark());
            case Step.RemoveMark _ -> kubernetes.unmark(namespace, request.podName());
            case Step.RecordLoan s ->
                    kubernetes.recordLoans(namespace, recorded.orElseThrow().snapshot(), recorded.get().with(s.loan()).loans());
            case Step.RecordTransfers s -> kubernetes.recordTransfers(namespace, recorded.orElseThrow().snapshot(), s.transfers());
            case Step.RecordSuccessor s -> {
                Recorded was = recorded.orElseThrow();
                List<NodeId> ids = new ArrayList<>(was.predecessors());
                ids.addAll(List.of(was.placement().node(), s.successor()));
                kubernetes.recordSuccessors(namespace, was.notes(), ids.subList(1, ids.size()));
            }
            case Step.Forget s -> {
                // whoever still knows it could tell the others again when their ban is over
                forEach(s.by(), id -> servers.forget(endpoint(seen, id), s.dead()));
            }
            case Step.CountSlots s -> known.workers().count(pod, s.slots(), seen.endpoints(), seen.countedByKey(s.slots().keySet()));
            case Step.MoveSlots s -> {
                List<NodeId> primaries =
                        seen.situation().view().all().stream().filter(m -> m.role() == Role.PRIMARY).map(Member::id).toList();
                known.workers().move(pod, s.transfers(),
                        new SlotWorkers.Terms(seen.asked().spec().getMaxConcurrentMoves(), allowed(s, seen.situation()),
                                seen.onlyKeyByKey()),
                        seen.endpoints(), primaries);
            }
            case Step.SaveKeys s -> forEach(s.nodes(), id -> known.workers().startSave(endpoint(seen, id)));
            case Step.Adopt s -> adopt(s, seen);
            case Step.StopSlots s -> {
                known.workers().stop(pod);
                for (NodeId id : s.jobsOf()) {
                    servers.cancelJobs(endpoint(seen, id));
                }
            }
            case Step.DeleteSnapshot s -> kubernetes.deleteSnapshot(namespace, s.name());
            case Step.SetSetting s -> noting(s.node(), seen, now, server -> servers.set(server, s.name(), s.value()));
            case Step.SetSettings s ->
                    forEach(s.settings(), set -> noting(set.node(), seen, now, server -> servers.set(server, set.name(), set.value())));
            case Step.Handover s -> {
                seen.cluster().failovers().begin(request.name(), s, now);
                failOver(s, seen);
            }
            case Step.Replicate s -> noting(s.node(), seen, now, server -> servers.replicate(server, s.primary()));
            case Step.LetGo s -> noting(s.node(), seen, now, servers::letGo);
            case Step.CopyFunctions s ->
                    forEach(s.libraries(), name -> servers.copyLibrary(endpoint(seen, s.from()), endpoint(seen, s.to()), name));
            case Step.Meet s -> meet(servers, s, seen.endpoints());
            case Step.MeetAll s -> {
                for (Step.Meet meeting : s.meetings()) {
                    meet(servers, meeting, seen.endpoints());
                }
            }
            case Step.CordonNode _, Step.UncordonNode _, Step.DisownCordon _, Step.BeginPod _, Step.TellPod _, Step.EndPod _,
                    Step.EvictPod _, Step.GiveUp _ -> throw new IllegalStateException("no way to carry out " + step);
        }
    }

    private void failOver(Step.Handover step, Observation seen) throws ServerException {
        try {
            servers.failover(endpoint(seen, step.to()));
        } catch (ServerException e) {
            if (e.kind() == ServerException.Kind.NotPermitted) {
                seen.cluster().failovers().denied(e.getMessage());
            }
            throw e;
        }
    }

    /** Of what others have left half-way no key is lost: nobody has allowed it. */
    private static KeyLoss allowed(Step.MoveSlots step, Situation s) {
        boolean own = step.transfers().stream().allMatch(t -> s.node().filter(n -> n.equals(t.from()) || n.equals(t.to())).isPresent()
                || t.slots().minus(s.ours()).isEmpty());
        return own ? s.rights().keyLoss() : KeyLoss.NONE;
    }

    /** With some of these a server writes its {@code nodes.conf}. One that ended at it is known from then on. */
    private void noting(NodeId node, Observation seen, Instant now, Call<Endpoint> call)
            throws ServerException {
        Endpoint server = endpoint(seen, node);
        try {
            call.to(server);
        } catch (ServerException e) {
            if (!e.hungUp()) {
                throw e;
            }
            Optional<String> runId = seen.situation().view().report(node).map(NodeReport::runId);
            seen.cluster().crashedServers().add(server, runId, now);
            throw new ServerException(e.kind(), e.getMessage()
                    + ". A server stops like that if it cannot write to its disk, and is then not asked again. Free space on the "
                    + "disk of pod " + seen.situation().view().nameOf(node), e);
        }
    }

    /** Addresses are given to other pods again: whoever is there now is asked for its id just before, so that no stranger is ever met. */
    static void meet(Servers servers, Step.Meet step, Map<NodeId, Endpoint> endpoints) throws ServerException {
        Endpoint met = endpoint(endpoints, step.node());
        if (!servers.report(met).id().equals(step.node())) {
            throw new ServerException(ServerException.Kind.Refused, "the server at " + met + " is no longer node " + step.node().brief());
        }
        servers.meet(endpoint(endpoints, step.via()), step.host(), step.port(), step.busPort());
        forEach(step.alsoVia(), id -> servers.meet(endpoint(endpoints, id), step.host(), step.port(), step.busPort()));
    }

    /**
     * Asked again just before: what was seen when it was decided is a look old, and a slot on its way is told to its two ends one after the
     * other. A slot that a person has to decide on holds up no other.
     */
    private void adopt(Step.Adopt step, Observation seen) throws ServerException {
        SlotRanges owned = SlotRanges.NONE;
        for (Member primary : seen.situation().view().all()) {
            if (primary.role() == Role.PRIMARY && !seen.situation().isRemoved(primary.id())) {
                owned = owned.plus(servers.report(endpoint(seen, primary.id())).own().slots());
            }
        }
        List<String> both = new ArrayList<>();
        for (Transfer t : step.transfers()) {
            Endpoint from = endpoint(seen, t.from());
            Endpoint to = endpoint(seen, t.to());
            for (int slot : t.slots().minus(owned).stream().toArray()) {
                boolean atSource = servers.keysInUnownedSlot(from, slot) > 0;
                boolean atTarget = servers.keysInUnownedSlot(to, slot) > 0;
                if (atSource && atTarget) {
                    both.add("slot " + slot + " has no owner and keys on both " + from + " and " + to);
                } else {
                    servers.own(atSource ? from : to, atSource ? t.from() : t.to(), atSource ? t.to() : t.from(), slot);
                }
            }
        }
        if (!both.isEmpty()) {
            throw new ServerException(ServerException.Kind.Refused, String.join(", ", both)
                    + ". Assign it to the server whose keys are right (run there: CLUSTER SETSLOT <slot> IMPORTING <id of the other>, "
                    + "then CLUSTER SETSLOT <slot> NODE <its own id>)");
        }
    }

    private interface Call<T> {
        void to(T one) throws ServerException;
    }

    /** All of them, also when one fails. */
    private static <T> void forEach(Collection<T> all, Call<T> call) throws ServerException {
        Optional<ServerException> failure = Optional.empty();
        for (T one : all) {
            try {
                call.to(one);
            } catch (ServerException e) {
                failure = Optional.of(e);
            }
        }
        if (failure.isPresent()) {
            throw failure.get();
        }
    }

    private static Endpoint endpoint(Observation seen, NodeId id) throws ServerException {
        return endpoint(seen.endpoints(), id);
    }

    private static Endpoint endpoint(Map<NodeId, Endpoint> endpoints, NodeId id) throws ServerException {
        return Optional.ofNullable(endpoints.get(id))
                .orElseThrow(() -> new ServerException(ServerException.Kind.Unreachable, "no pod is known for node " + id.brief()));
    }
}
