package dev.redismaintenance.plan.rehearsal;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Profile;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Redescribed;
import dev.redismaintenance.plan.Admission;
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
        // the switch over a sealed type is not in Java 17
        if (step instanceof Step.TakeSnapshot) {
            return s.with(Optional.of(new Recorded(SNAPSHOT, s.toRecord(request), List.of(), true, Optional.empty(), List.of(), List.of(),
                    false, Admission.sole(s.pod().flatMap(PodFacts::kubernetesNode)))));
        } else if (step instanceof Step.WriteMark w) {
            return marked(Optional.of(w.mark()));
        } else if (step instanceof Step.RemoveMark) {
            return marked(Optional.empty());
        } else if (step instanceof Step.DeleteSnapshot d) {
            return s.with(s.recorded().filter(r -> r.superseded().filter(d.name()::equals).isPresent()).map(Recorded::withoutSuperseded));
        } else if (step instanceof Step.LeaveRecord) {
            return s.with(Optional.empty());
        } else if (step instanceof Step.RecordLoan l) {
            return s.with(s.recorded().map(r -> r.with(l.loan())));
        } else if (step instanceof Step.RecordTransfers t) {
            return s.with(s.recorded().map(r -> r.with(t.transfers())));
        } else if (step instanceof Step.RecordSuccessor r) {
            return s.with(s.recorded().map(was -> was.succeededBy(r.successor())));
        } else if (step instanceof Step.Forget f) {
            return s.with(s.view().without(f.dead()));
        } else if (step instanceof Step.SetSetting c) {
            return s.with(s.view().withReport(c.node(), r -> r.with(c.name(), c.value())));
        } else if (step instanceof Step.SetSettings p) {
            ClusterView view = s.view();
            for (Step.SetSetting c : p.settings()) {
                view = view.withReport(c.node(), r -> r.with(c.name(), c.value()));
            }
            return s.with(view);
        } else if (step instanceof Step.Handover h) {
            return changed(s.view().afterHandover(h.from(), h.to()), h.from());
        } else if (step instanceof Step.Replicate r) {
            return changed(s.view().afterReplicate(r.node(), Optional.of(r.primary())), r.node());
        } else if (step instanceof Step.LetGo l) {
            return letGo(l.node());
        } else if (step instanceof Step.CopyFunctions c) {
            return s.with(s.view().withReport(c.to(), r -> withLibraries(r, c)));
        } else if (step instanceof Step.MoveSlots m) {
            return moved(m.transfers());
        } else if (step instanceof Step.Adopt a) {
            return s.with(Redescribed.of(s.view(), s.view().afterMoves(a.transfers())));
        } else if (step instanceof Step.Meet m) {
            return changed(s.view().withReport(m.node(), r -> r.at(m.host())), m.node());
        } else if (step instanceof Step.MeetAll all) {
            return s.with(met(all.meetings()));
        } else if (step instanceof Step.StopSlots) {
            return s.with(new SlotsSeen(Optional.empty(), s.slots().counted(), Optional.empty(), s.slots().left()));
        }
        if (step instanceof Step.CountSlots || step instanceof Step.RecordSnapshot) {
            // counting is carried out in truth: it only reads
            return s;
        }
        throw new IllegalStateException("nobody has thought of what comes of " + step);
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
        ClusterView view = s.view().afterMoves(transfers).withReports(more.keySet(), (id, r) -> r.with(Math.max(0, r.keys() + more.get(id))));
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
        Map<String, String> source = s.view().member(copy.from()).flatMap(Member::profile).flatMap(Profile::libraries).orElseThrow();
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
