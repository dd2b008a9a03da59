package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.Part.State;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The next step for a whole Kubernetes Node. The cluster nodes on it go one after another, each by a NodeMaintenance of its own, which
 * {@code EnterPlanner} and {@code LeavePlanner} decide about; here is decided whose turn it is, and about the cordon.
 *
 * <p>In:
 * <ol>
 * <li>What the request says now is handed on to those that have begun.</li>
 * <li>Before anything is changed: all are rehearsed one after the other. When one would be refused, all are.</li>
 * <li>The Kubernetes Node is cordoned, unless somebody else has done so. When somebody uncordons it later, that is theirs to decide.
 * An automatic maintenance never cordons, nor shares a cordon: nobody who may patch the Kubernetes Node has asked for it.</li>
 * <li>One after another, in the order of the rehearsal; the next when the one before is in maintenance. Where a shard has no copy
 * elsewhere, one of its pods moves to another machine first ({@link EvictionPlanner}).</li>
 * </ol>
 * Out:
 * <ol>
 * <li>The same handing on.</li>
 * <li>The Kubernetes Node is opened first, for a pod that was drained has to be able to come back; only if it was closed for this
 * maintenance and no other one needs it closed.</li>
 * <li>One after another in the opposite order, so that each finds the cluster as it left it. One that a person has to help does not
 * hold up the others.</li>
 * </ol>
 * A dry run of either changes nothing: it says what would be done.
 *
 * <p>Properties: a pure function; each step may be cut and repeated anywhere.
 */
public final class MachinePlanner {
    private final MachineSituation s;

    private MachinePlanner(MachineSituation situation) {
        this.s = situation;
    }

    public static Decision enter(MachineSituation situation, boolean dryRun) {
        MachinePlanner p = new MachinePlanner(situation);
        EvictionPlanner evictions = new EvictionPlanner(situation);
        Supplier<Optional<Decision>> tell = () -> p.tell(Reason.EnteringNodes, Part::begun);
        Stream<Supplier<Optional<Decision>>> steps = dryRun
                ? Stream.of(p::exists, tell, () -> p.underWay(true), p::troubled, p::rehearsed, p::planned, p::awaitRelease)
                : Stream.of(p::exists, evictions::rollBack, p::closeAgain, tell, evictions::move, () -> p.underWay(false), p::troubled,
                        p::rehearsed, p::cordon, p::next, p::awaitRelease, evictions::evictAll);
        return steps.flatMap(step -> step.get().stream()).findFirst().orElseGet(p::in);
    }

    /**
     * @param restore what becomes of the shards is asked for, not skipped
     * @param dryRun  nothing is undone; only what is still on its way in is handed the request, so that it stops where it is
     */
    public static Decision leave(MachineSituation situation, boolean restore, boolean dryRun) {
        MachinePlanner p = new MachinePlanner(situation);
        Stream<Supplier<Optional<Decision>>> steps = dryRun
                ? Stream.of(() -> p.tell(Reason.LeavingNodes, part -> part.state() == State.ENTERING || part.state() == State.STALLED), p::counted, () -> p.leavingPlanned(restore), p::comeBack)
                : Stream.of(() -> p.tell(Reason.LeavingNodes, Part::begun), p::uncordon, p::comeBack);
        return steps.flatMap(step -> step.get().stream()).findFirst().orElseGet(() -> p.out(restore));
    }

    /** What a dry run foresees, in this order; what is left to do at a pod that has begun is told by its own NodeMaintenance. */
    public static List<MachineStep> foreseen(MachineSituation situation, boolean entering) {
        MachinePlanner p = new MachinePlanner(situation);
        return entering ? Stream.concat(p.ofTheWhole(p.toCordon()), p.toBegin()).toList()
                : Stream.of(p.toTell(), p.ofTheWhole(p.uncordon()), MachineReturn.foreseen(situation.parts(), situation.ahead())).flatMap(steps -> steps).toList();
    }

    private Stream<MachineStep> ofTheWhole(Optional<Decision> cordon) {
        return cordon.stream().map(d -> new MachineStep(((Decision.Act) d).step(), s.kubernetesNode(), d.message(), List.of()));
    }

    private Optional<Decision> toCordon() {
        return s.cordon().flatMap(c -> closeAgain().or(this::cordon)).filter(d -> d instanceof Decision.Act act && act.step() instanceof Step.CordonNode);
    }

    private Stream<MachineStep> toBegin() {
        List<MachineRehearsal.One> parts = s.ahead().map(MachineRehearsal::parts).orElse(List.of());
        Stream<MachineStep> begun = parts.stream().flatMap(one ->
                Stream.concat(Stream.of(new MachineStep(new Step.BeginPod(one.pod(), one.moves()), one.pod(),
                "a NodeMaintenance is created for pod "
                        + one.pod(), one.rehearsal().steps())), one.moves() ? moved(one.pod()) : Stream.of()));
        Stream<MachineStep> emptied = parts.stream().filter(one -> s.evicting().empties(one.pod()) && !one.moves())
                .map(one -> evicted(one.pod(), EvictionRecord.Purpose.EMPTY, "when all are in maintenance, pod " + one.pod() + " is evicted"));
        return Stream.concat(begun, emptied);
    }

    private static Stream<MachineStep> moved(String pod) {
        return Stream.of(evicted(pod, EvictionRecord.Purpose.MOVE, "pod " + pod + " is evicted, and recreated on another Kubernetes Node"),
                new MachineStep(new Step.EndPod(pod), pod, "the NodeMaintenance of pod " + pod
                        + " is deleted, and the pod returns to service there",
                List.of()));
    }

    private static MachineStep evicted(String pod, EvictionRecord.Purpose purpose, String message) {
        return new MachineStep(new Step.EvictPod(pod, "", purpose), pod, message, List.of());
    }

    private Stream<MachineStep> toTell() {
        return s.parts().stream().filter(p -> p.begun() && !p.told()).map(p -> new MachineStep(new Step.TellPod(p.pod()), p.pod(),
                handingOn(p), List.of()));
    }

    private Optional<Decision> exists() {
        return s.cordon().isPresent() ? Optional.empty() : Optional.of(Decisions.refuse(Reason.KubernetesNodeNotFound,
                "there is no Kubernetes Node " + s.kubernetesNode() + (s.begun() ? " any more. If it will not return, delete this "
                        + "NodeMaintenance"
                        : ". Delete this NodeMaintenance, and create one with a name that kubectl get nodes lists")));
    }

    /** Asked in again on the way out: it was opened by ourselves. */
    private Optional<Decision> closeAgain() {
        Cordon cordon = s.cordon().orElseThrow();
        return s.wasLeaving() && s.begun() && !s.ours() && !cordon.foreign() ? cordonNode() : Optional.empty();
    }

    /** The only source of this step, so that an automatic maintenance has no way to it. */
    private Optional<Decision> cordonNode() {
        return s.automatic() ? Optional.empty()
                : Optional.of(Decisions.act(new Step.CordonNode(), Reason.Cordoning, "cordoning Kubernetes Node " + s.kubernetesNode()));
    }

    private Optional<Decision> tell(Reason phase, Predicate<Part> whom) {
        return s.parts().stream().filter(p -> whom.test(p) && !p.told()).findFirst().map(p -> Decisions.act(new Step.TellPod(p.pod()), phase, handingOn(p)));
    }

    private static String handingOn(Part p) {
        return "applying the changed spec to the NodeMaintenance of pod " + p.pod();
    }

    private Optional<Decision> underWay(boolean dryRun) {
        for (Part p : s.parts().stream().filter(part -> !part.hasLeft(s.kubernetesNode()) || part.state().ending()).toList()) {
            String told = turn(p, p.message());
            if (p.state() == State.STALLED || p.state() == State.ENDING_STALLED) {
                return Optional.of(Decisions.refuse(p.reason().orElse(Reason.GateRefused), told));
            } else if (p.state() == State.OFF) {
                return Optional.of(Decisions.refuse(Reason.SwitchedOff, "the NodeMaintenance of pod " + p.pod()
                        + " was switched off by hand. Set its mode to On, or delete it: the operator creates it again"));
            } else if (p.state() == State.PLANNED && !dryRun) {
                return Optional.of(Decisions.refuse(Reason.SwitchedOff, "the NodeMaintenance of pod " + p.pod()
                        + " was changed to a dry run by hand. Set its dryRun to false"));
            } else if (p.state() == State.ENTERING || p.state() == State.ENDING) {
                return Optional.of(Decisions.wait(Reason.EnteringNodes, told));
            }
        }
        return Optional.empty();
    }

    private String turn(Part p, String message) {
        return PodText.about(p.pod(), " (" + (s.parts().indexOf(p) + 1) + " of " + s.parts().size() + ")", message);
    }

    private Optional<Decision> troubled() {
        return s.troubles().entrySet().stream().min(Map.Entry.comparingByKey())
                .map(e -> Decisions.refuse(e.getValue().reason(), PodText.about(e.getKey(), e.getValue().message())));
    }

    /** Where it cannot be foreseen how one goes on, that shows when its turn has come; its own gates are asked then as well. */
    private Optional<Decision> rehearsed() {
        Optional<MachineRehearsal.One> stop = s.ahead().flatMap(MachineRehearsal::stop);
        if (stop.isEmpty()) {
            return Optional.empty();
        }
        Rehearsal rehearsal = stop.get().rehearsal();
        Decision end = rehearsal.end();
        String told = PodText.about(stop.get().pod(), end.message());
        if (end instanceof Decision.Refuse) {
            return Optional.of(new Decision.Refuse(end.reason(), told + (s.begun() || s.ours() ? "" : "; nothing was "
                    + "changed"), end.gates()));
        }
        boolean atOnce = rehearsal.steps().isEmpty() && s.ahead().get().parts().size() == 1;
        return counted().or(() -> atOnce ? Optional.of(new Decision.Wait(end.reason(), told, end.gates())) : Optional.empty());
    }

    /** What is to move is counted in truth, for all that comes after it to be foreseen. */
    private Optional<Decision> counted() {
        return s.ahead().flatMap(MachineRehearsal::stop).flatMap(one -> {
            Decision end = one.rehearsal().end();
            String told = PodText.about(one.pod(), end.message());
            if (end instanceof Decision.Act act && act.step() instanceof Step.CountSlots) {
                return Optional.of(new Decision.Act(act.step(), act.reason(), told, act.gates()));
            }
            return end.reason() == Reason.CountingSlots ? Optional.of(new Decision.Wait(end.reason(), told, end.gates()))
                    : Optional.empty();
        });
    }

    /** Nothing to tell of where all is as it was asked for. */
    private Optional<Decision> planned() {
        long steps = count(foreseen(s, true));
        List<String> halfway = names(State.PLANNED);
        if (steps == 0 && halfway.isEmpty()) {
            return Optional.empty();
        }
        List<String> ahead = names(State.AHEAD);
        String so = "dry run: nothing was changed" + (steps == 0 ? "" : inPlan(steps) + (s.ahead().isEmpty() ? "" : " for "
                + counted(ahead)));
        if (!halfway.isEmpty()) {
            so += ". " + pods(halfway) + " partly in maintenance; status.plan has the remaining steps"
                    + (ahead.isEmpty() ? "" : ". The steps for " + counted(ahead) + " are planned after that");
        }
        String told = so;
        return Optional.of(s.ahead().flatMap(MachineRehearsal::stop)
                .map(one -> Decisions.planned(told + ". The next steps for pod " + one.pod() + " depend on the result: "
                        + one.rehearsal().end().message()))
                .orElseGet(() -> Decisions.planned(told + ". To carry out the plan, set dryRun: false")));
    }

    private Optional<Decision> leavingPlanned(boolean restore) {
        long steps = count(foreseen(s, false));
        if (steps == 0) {
            return Optional.empty();
        }
        List<String> ending = s.parts().stream().filter(p -> p.state().ending()).map(Part::pod).toList();
        String already = ending.isEmpty() ? "" : ". " + pods(ending) + " already returning to service: a deletion is never a dry run";
        String so = "dry run: nothing was changed" + inPlan(steps);
        Optional<MachineRehearsal.One> helpless = s.ahead().flatMap(a -> a.refused(MachineReturn.toEnd(s.parts())::contains));
        if (helpless.isPresent()) {
            Decision end = helpless.get().rehearsal().end();
            return Optional.of(new Decision.Refuse(end.reason(), so + ". After that the maintenance would stall: pod "
                    + helpless.get().pod() + ": " + end.message() + already, end.gates()));
        }
        return Optional.of(Decisions.planned(so + s.ahead().flatMap(MachineRehearsal::stop)
                .map(one -> ". The next steps for pod " + one.pod() + " depend on the result: " + one.rehearsal().end().message() + already)
                .orElseGet(() -> ". Result: " + end(restore).message() + already + ". To carry out the plan, set dryRun: false")));
    }

    private static String inPlan(long steps) {
        return "; status.plan has " + Plural.of(steps, "step");
    }

    private static long count(List<MachineStep> steps) {
        return steps.stream().mapToLong(one -> 1 + one.within().size()).sum();
    }

    private Optional<Decision> cordon() {
        Cordon cordon = s.cordon().orElseThrow();
        if (s.ours() && !cordon.unschedulable()) {
            return Optional.of(Decisions.act(new Step.DisownCordon(), Reason.Cordoning, "someone has uncordoned Kubernetes Node "
                    + s.kubernetesNode()
                    + " or registered it again; it stays uncordoned"));
        }
        boolean shared = !cordon.holders().isEmpty() && cordon.unschedulable();
        boolean open = !cordon.unschedulable() && !s.begun() && !s.uncordoned();
        return !s.ours() && (shared || open) ? cordonNode() : Optional.empty();
    }

    private Optional<Decision> next() {
        return s.ahead().flatMap(a -> a.parts().stream().findFirst())
                .map(one -> new Decision.Act(new Step.BeginPod(one.pod(), one.moves()), Reason.EnteringNodes,
                turn(s.parts().stream().filter(p -> p.pod().equals(one.pod())).findFirst().orElseThrow(),
                        "its maintenance starts"), one.rehearsal().end().gates()));
    }

    /** All have left, and what each of them saw when it was looked at last is not enough for the machine to go down. */
    private Optional<Decision> awaitRelease() {
        return s.parts().stream().filter(p -> p.state() == State.LEFT && !p.hasLeft(s.kubernetesNode())).findFirst()
                .map(p -> s.standsStill()
                ? Decisions.refuse(Reason.NoLongerSafe, turn(p, p.message()))
                : Decisions.wait(Reason.EnteringNodes, turn(p, p.message())));
    }

    private Decision in() {
        Cordon cordon = s.cordon().orElseThrow();
        String cordoned = s.ours() ? "it is cordoned" : "someone else cordoned it, so it stays cordoned when this maintenance ends";
        String schedulable = s.automatic() ? "an automatic maintenance does not cordon it"
                : "someone has uncordoned it or registered it again, so new pods can start there. To prevent that, cordon it by hand";
        String open = cordon.unschedulable() ? cordoned : schedulable;
        String nodes = s.parts().isEmpty() ? "no cluster node of this namespace runs on Kubernetes Node " + s.kubernetesNode()
                : "Kubernetes Node " + s.kubernetesNode() + " may be serviced: " + pods(s.parts().stream().map(Part::pod).toList()) + " in maintenance";
        return new Decision.Done(Reason.InMaintenance, nodes + "; " + open + unowned() + ignored()
                + (s.automatic() ? "; pods that do not ask for automatic maintenance were not checked" : "")
                + stalledElsewhere(), List.of());
    }

    /** A pod that has left does not keep the machine from being serviced, but the cause of its stall should be seen here too. */
    private String stalledElsewhere() {
        return s.parts().stream().filter(p -> p.state() == State.STALLED).findFirst()
                .map(p -> ". The maintenance of a pod that has left it is stalled: " + PodText.about(p.pod(), p.message())).orElse("");
    }

    private String unowned() {
        List<String> left = s.evicting().always() ? s.parts().stream().map(Part::pod).filter(s.evicting().unowned()::contains).toList()
                : List.of();
        return left.isEmpty() ? "" : "; not evicted, because no controller would recreate them: " + String.join(", ", left);
    }

    private String ignored() {
        return IgnoredPods.text(s.ignored());
    }

    private Optional<Decision> uncordon() {
        return s.ours() ? Optional.of(Decisions.act(new Step.UncordonNode(), Reason.Uncordoning, "uncordoning Kubernetes Node " + s.kubernetesNode()))
                : Optional.empty();
    }

    private Optional<Decision> comeBack() {
        return ReturnPlanner.next(s);
    }

    private Decision out(boolean restore) {
        if (!s.marked().isEmpty()) {
            return new Decision.Done(Reason.HeldByOthers, "another NodeMaintenance keeps " + counted(s.marked()) + " on Kubernetes Node "
                    + s.kubernetesNode()
                    + " in maintenance", List.of());
        }
        return end(restore);
    }

    private Decision end(boolean restore) {
        String machine = "Kubernetes Node " + s.kubernetesNode();
        if (!s.undone()) {
            return new Decision.Done(Reason.NotInMaintenance, machine + " was not in maintenance", List.of());
        }
        return restore ? new Decision.Done(Reason.Restored, machine + ": the NodeMaintenances of all its pods have ended", List.of())
                : new Decision.Done(Reason.OpenedWithoutRestore, machine + " is in service again; the shards stay where they "
                        + "are", List.of());
    }

    private List<String> names(State state) {
        return s.parts().stream().filter(p -> p.state() == state).map(Part::pod).toList();
    }

    private static String counted(List<String> names) {
        return (names.size() == 1 ? "pod " : names.size() + " pods ") + String.join(", ", names);
    }

    private static String pods(List<String> names) {
        return counted(names) + (names.size() == 1 ? " is" : " are");
    }
}
