package dev.redismaintenance.plan.rehearsal;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Redescribed;
import dev.redismaintenance.plan.SnapshotUse;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.plan.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * How would everything stand after one step, had it gone as it should? Pure: the next look that a {@link Rehearsal} takes instead of a
 * real one. What takes time in truth (a copy, a failover, an election's news) is over at once here.
 */
final class Imagined {
    /** Stands for the snapshot that would be taken. */
    static final String SNAPSHOT = "of this maintenance";

    private final Situation s;
    private final Request request;

    private Imagined(Situation situation, Request request) {
        this.s = situation;
        this.request = request;
    }

    static Situation after(Situation situation, Step step, Request request) {
        return new Imagined(situation, request).after(step);
    }

    private Situation after(Step step) {
        return switch (step) {
            case Step.TakeSnapshot _ ->
                    s.with(Optional.of(new Recorded(SNAPSHOT, s.toRecord(request), List.of(), true, Optional.empty(), List.of(), List.of(),
                            false, SnapshotUse.sole(s.pod().flatMap(PodFacts::kubernetesNode)))));
            case Step.WriteMark w -> marked(Optional.of(w.mark()));
            case Step.RemoveMark _ -> marked(Optional.empty());
            case Step.DeleteSnapshot d ->
                    s.with(s.recorded().filter(r -> r.superseded().filter(d.name()::equals).isPresent()).map(Recorded::withoutSuperseded));
            case Step.LeaveRecord _ -> s.with(Optional.empty());
            case Step.RecordLoan l -> s.with(s.recorded().map(r -> r.with(l.loan())));
            case Step.RecordTransfers t -> s.with(s.recorded().map(r -> r.with(t.transfers())));
            case Step.RecordSuccessor r -> s.with(s.recorded().map(was -> was.succeededBy(r.successor())));
            case Step.Forget f -> s.with(s.view().without(f.dead()));
            case Step.SetSetting c -> s.with(s.view().withReport(c.node(), r -> r.with(c.name(), c.value())));
            case Step.SetSettings p -> {
                ClusterView view = s.view();
                for (Step.SetSetting c : p.settings()) {
                    view = view.withReport(c.node(), r -> r.with(c.name(), c.value()));
                }
                yield s.with(view);
            }
            case Step.Handover h -> changed(s.view().afterHandover(h.from(), h.to()), h.from());
            case Step.Replicate r -> changed(s.view().afterReplicate(r.node(), Optional.of(r.primary())), r.node());
            case Step.LetGo l -> letGo(l.node());
            case Step.CopyFunctions c -> s.with(s.view().withReport(c.to(), r -> withLibraries(r, c)));
            case Step.MoveSlots m -> moved(m.transfers());
            case Step.Adopt a -> s.with(Redescribed.of(s.view(), s.view().afterMoves(a.transfers())));
            case Step.Meet m -> changed(s.view().withReport(m.node(), r -> r.at(m.host())), m.node());
            case Step.MeetAll all -> s.with(met(all.meetings()));
            case Step.StopSlots _ -> s.with(new SlotsSeen(Optional.empty(), s.slots().counted(), Optional.empty(), s.slots().left()));
            // counting is carried out in truth: it only reads
            case Step.CountSlots _, Step.RecordSnapshot _ -> s;
            case Step.UpdateRecord _, Step.CordonNode _, Step.UncordonNode _, Step.DisownCordon _, Step.BeginPod _, Step.TellPod _,
                    Step.SaveKeys _, Step.EndPod _, Step.EvictPod _, Step.GiveUp _ ->
                    throw new IllegalStateException("nobody has thought of what comes of " + step);
        };
    }

    private ClusterView met(List<Step.Meet> meetings) {
        ClusterView view = s.view();
        for (Step.Meet m : meetings) {
            String via = s.view().member(m.via()).flatMap(Member::pod).flatMap(PodFacts::ip).orElseThrow();
            view = view.withReport(m.via(), r -> r.finding(m.node(), m.host())).withReport(m.node(), r -> r.finding(m.via(), via));
        }
        return view;
    }

    private Situation moved(List<Transfer> transfers) {
        Map<NodeId, Long> more = new HashMap<>();
        for (Transfer t : transfers) {
            long keys = Optional.ofNullable(s.slots().counted().get(t.from())).map(i -> i.keys(t.slots())).orElse(0L);
            more.merge(t.from(), -keys, Long::sum);
            more.merge(t.to(), keys, Long::sum);
        }
        ClusterView moved = s.view().afterMoves(transfers);
        // keys that were written after the count move too
        ClusterView view = moved.withReports(more.keySet(),
                (id, r) -> r.with(moved.members().get(id).voter() ? Math.max(0, r.keys() + more.get(id)) : 0));
        return s.with(Redescribed.of(s.view(), view.closed(SlotRanges.union(transfers.stream().map(Transfer::slots)))));
    }

    /** A server that migrates slots by itself can let go as a member (Valkey 9, REPLICATE NO ONE); all others forget the cluster. */
    private Situation letGo(NodeId node) {
        ClusterView empty = s.view().afterReplicate(node, Optional.empty()).withReport(node, r -> r.with(0))
                .withReport(node, r -> r.with(r.profile().withLibraries(Optional.of(Map.of()))));
        boolean stays = s.view().report(node).filter(NodeReport::letsGoAsMember).isPresent();
        return s.with(Redescribed.of(s.view(), stays ? empty.settled(node) : empty.isolated(node)));
    }

    private NodeReport withLibraries(NodeReport target, Step.CopyFunctions copy) {
        Map<String, String> source = s.view().member(copy.from()).flatMap(Member::profile).flatMap(ServerProfile::libraries).orElseThrow();
        Map<String, String> libraries = new HashMap<>(target.profile().libraries().orElseThrow());
        copy.libraries().forEach(name -> libraries.put(name, source.get(name)));
        return target.with(target.profile().withLibraries(Optional.of(libraries)));
    }

    private Situation changed(ClusterView after, NodeId node) {
        return s.with(Redescribed.of(s.view(), after.settled(node)));
    }

    private Situation marked(Optional<Mark> mark) {
        ClusterView view = s.node().map(id -> s.view().with(id, p -> p.marked(mark))).orElse(s.view());
        return s.with(view).with(s.subject().in(s.pod().map(p -> p.marked(mark))));
    }
}
