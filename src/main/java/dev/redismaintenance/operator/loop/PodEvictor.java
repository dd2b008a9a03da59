package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.Automatic;
import dev.redismaintenance.operator.resource.Children;
import dev.redismaintenance.operator.resource.EvictionNotes;
import dev.redismaintenance.operator.resource.GoingHomeNotes;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Remembered;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Scope;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Stage;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.PodLocation;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.plan.pod.AwayPlanner;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.pod.ReadyCheck;
import java.time.Clock;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Evicts the pods of one reconciliation of a worker's maintenance.
 *
 * <ol>
 * <li>The servers confirm once more that the pod serves nothing, and that its shard has another copy in sync.
 * <li>An annotation records the eviction first, so that a new process continues with the same pod.
 * <li>A person's maintenance deletes the pod if a PodDisruptionBudget refuses it for {@link #PATIENCE}, unless the settings forbid that.
 * A budget only counts pods, and refuses for ever if pods that were evicted earlier fit on no other worker.
 * <li>A budget may let the pods leave or return only one by one. Its refusal does not count while another pod of the worker is starting.
 * <li>An automatic maintenance never deletes a pod. Nobody has asked it to override the budget, which would stop the drain anyway.
 * </ol>
 */
final class PodEvictor {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final Logger LOG = LoggerFactory.getLogger(PodEvictor.class);

    private final Kubernetes kubernetes;
    private final Observer observer;
    private final EvictionSettings settings;
    private final Clock clock;
    private final ServerAnswers answers = new ServerAnswers();

    /** The clusters whose budget has refused a pod while another one was starting. It would refuse the next one too. */
    private final Set<ClusterMemory> exhausted = new HashSet<>();

    /** The annotation as this reconciliation has written it. */
    private Optional<String> written = Optional.empty();

    private boolean evicted;

    PodEvictor(Kubernetes kubernetes, Observer observer, EvictionSettings settings, Clock clock) {
        this.kubernetes = kubernetes;
        this.observer = observer;
        this.settings = settings;
        this.clock = clock;
    }

    /** Returns the step if it was taken, or else a wait or a refusal. At the end of a maintenance, a refused pod stays where it is. */
    Decision evict(Reconciliation r, Decision.Act act, Step.EvictPod step, WorkerSituation worker)
            throws KubernetesException {
        NodeMaintenance child = Children.ofPod(step.pod(), Children.of(r.resource(), r.all()));
        Optional<ClusterMemory> cluster = r.namespace().clusterOf(child);
        if (cluster.filter(exhausted::contains).isPresent()) {
            return awaitOthers(step);
        }
        Optional<Decision> instead = confirmAndEvict(r, step, child, worker);
        if (instead.isEmpty()) {
            r.memory().log().step(act);
        }
        return instead.orElse(act);
    }

    private Optional<Decision> confirmAndEvict(
            Reconciliation r, Step.EvictPod step, NodeMaintenance child, WorkerSituation worker)
            throws KubernetesException {
        NodeMaintenance owner = r.resource();
        boolean stalled = ProgressReader.of(child).stalled();
        if (ProgressReader.is(child, Fact.SERVES) && Intent.dryRun(child) && !Intent.wants(owner)) {
            return Optional.of(Decisions.refuse(
                    Reason.EvictingPods,
                    "pod " + step.pod() + " is not evicted for its return: its NodeMaintenance is a dry run"));
        }
        if (ProgressReader.is(child, Fact.SERVES) && !stalled) {
            return Optional.of(Decisions.wait(
                    Reason.EvictingPods,
                    "pod " + step.pod() + " is evicted for its return when no other pod of its cluster is to leave"));
        }
        kubernetes.pods(r.namespace().name(), PodQuery.fresh(List.of(step.pod())));
        Observation seen = observer.begin(r.pass().requests(), r.now(), answers)
                .look(MaintenanceRequest.of(child, r.all()), false);
        Request move = seen.request(r.now()).in(Scope.MOVE);
        // the eviction must not wait for a setting that the pod's own loop has stopped making
        Remembered.Reverted reverted = r.namespace().of(child).reverted().last();
        Situation s = seen.situation()
                .with(Remembered.only(reverted, seen.asked().runsOfPod(r.pass().requests())));
        Decision left = seen.blocked()
                .map(Trouble::refusal)
                .orElseGet(() -> s.hasLeft()
                        ? AwayPlanner.decide(s, move)
                        : ReadyCheck.apply(EnterPlanner.decide(s, move), s, move));
        if (left.reason() != Reason.WaitingForRelease) {
            String message = "pod " + step.pod() + " is not evicted yet: " + left.message();
            return Optional.of(
                    (left instanceof Decision.Refuse || (stalled && s.hasLeft())) && !Intent.wants(owner)
                            ? new Decision.Refuse(Reason.EvictingPods, message, left.gates())
                            : new Decision.Wait(Reason.EvictingPods, message, left.gates()));
        }
        boolean othersStart = evicted || worker.parts().stream().anyMatch(p -> isStarting(p, step.purpose(), worker));
        annotate(owner, withThoseGoingHome(r, step, worker));
        return request(r, step, seen, othersStart);
    }

    /** Returns the annotation with all pods that are ready for their return, which saves a write for each. */
    private String withThoseGoingHome(Reconciliation r, Step.EvictPod step, WorkerSituation worker) {
        String notes = written.orElseGet(() -> EvictionNotes.text(r.resource()));
        Set<String> uids = step.purpose() == Purpose.RETURN ? GoingHomeNotes.of(r.resource()) : Set.of();
        for (WorkerPod part : worker.parts()) {
            Optional<String> uid = part.seat().map(PodLocation::uid).filter(uids::contains);
            if (uid.isPresent() && part.stage() == Stage.VACATED) {
                notes = EvictionNotes.with(notes, part.pod(), uid.get(), Purpose.RETURN, r.now());
            }
        }
        return notes;
    }

    private static boolean isStarting(WorkerPod part, Purpose purpose, WorkerSituation worker) {
        // a pod that fits on no other worker does not start, and the budget would refuse for ever
        boolean unscheduled = purpose == Purpose.EMPTY
                && part.seat().filter(pod -> pod.machine().isEmpty()).isPresent();
        Duration limit = unscheduled ? PATIENCE : EvictionPolicy.START_TIMEOUT;
        return part.seat().filter(pod -> pod.ready() && !pod.terminating()).isEmpty()
                && worker.evicting().asked().stream()
                        .filter(e -> e.pod().equals(part.pod()) && e.purpose() == purpose)
                        .filter(e -> part.seat()
                                .filter(pod -> pod.uid().equals(e.uid()) && !pod.terminating())
                                .isEmpty())
                        .anyMatch(e -> e.age().compareTo(limit) < 0);
    }

    private static Decision awaitOthers(Step.EvictPod step) {
        return Decisions.wait(
                Reason.EvictingPods,
                "pod " + step.pod() + " is evicted when its budget allows it; other pods are starting");
    }

    private void annotate(NodeMaintenance owner, String notes) throws KubernetesException {
        if (!notes.equals(written.orElseGet(() -> EvictionNotes.text(owner)))) {
            kubernetes.annotateMaintenance(owner, EvictionNotes.ANNOTATION, notes);
            written = Optional.of(notes);
        }
    }

    private Optional<Decision> request(Reconciliation r, Step.EvictPod step, Observation seen, boolean othersStart)
            throws KubernetesException {
        // the pod may have been recreated under another name
        String pod = seen.situation().pod().map(PodFacts::name).orElse(step.pod());
        NodeMaintenance owner = r.resource();
        Optional<Duration> noted = age(r, step, step.purpose());
        boolean drainFirst = Automatic.is(owner) && step.purpose() == Purpose.MOVE;
        // refusals must not use up the time that the recreated pod has to start
        String before = written.orElseGet(() -> EvictionNotes.text(owner));
        String notes = !drainFirst && noted.filter(PodEvictor::isLong).isPresent()
                ? EvictionNotes.renewed(before, step.pod(), step.uid(), step.purpose(), r.now())
                : EvictionNotes.with(before, step.pod(), step.uid(), step.purpose(), r.now());
        annotate(owner, notes);
        if (drainFirst && noted.isEmpty()) {
            return Optional.of(EvictionPolicy.waitForDrain(step.pod()));
        }
        if (!admit(r, seen.situation().pod())) {
            return Optional.of(Decisions.wait(
                    Reason.EvictingPods, "pod " + step.pod() + " is not evicted yet: it has just changed"));
        }
        EvictionResult eviction = kubernetes.evict(r.namespace().name(), pod, step.uid());
        if (eviction.answer() != EvictionResult.Answer.REFUSED_BY_BUDGET) {
            evicted = true;
            return Optional.empty();
        }
        if (othersStart) {
            exhausted.add(seen.cluster());
            return Optional.of(awaitOthers(step));
        }
        Optional<Duration> refused = age(r, step, Purpose.REFUSED);
        if (refused.isEmpty()) {
            String withRefusal = EvictionNotes.with(notes, step.pod(), step.uid(), Purpose.REFUSED, r.now());
            annotate(owner, withRefusal);
        }
        boolean lasts = refused.filter(PodEvictor::isLong).isPresent();
        if (lasts && mayDelete(owner)) {
            LOG.info("pod {} is deleted, since a budget goes on refusing its eviction: {}", pod, eviction.message());
            kubernetes.deletePod(r.namespace().name(), pod, step.uid());
            evicted = true;
            return Optional.empty();
        }
        String message = "pod " + step.pod() + " cannot be evicted: " + eviction.message() + ". It serves nothing";
        return Optional.of(
                lasts
                        ? Decisions.refuse(Reason.BudgetRefuses, message + nextStep(r))
                        : Decisions.wait(Reason.BudgetRefuses, message + outlook(owner)));
    }

    private boolean mayDelete(NodeMaintenance owner) {
        return settings.deleteAfterRefusal() && !Automatic.is(owner);
    }

    /**
     * Notes the eviction as the webhook does, and returns whether the pod is still closed. A maintenance opens a pod before it reads that
     * note. So either the eviction is not sent, or the pod takes nothing over while it may be under way.
     */
    private boolean admit(Reconciliation r, Optional<PodFacts> pod) throws KubernetesException {
        if (pod.isEmpty()) {
            return false;
        }
        kubernetes.recordAdmission(r.namespace().name(), pod.get(), Optional.of(clock.instant()));
        return kubernetes
                .pod(r.namespace().name(), pod.get().name())
                .filter(PodFacts::closed)
                .isPresent();
    }

    private String outlook(NodeMaintenance owner) {
        String ifItLasts = ". If this lasts for " + PATIENCE.toSeconds() + " s, ";
        if (mayDelete(owner)) {
            return ifItLasts + "the operator deletes it";
        }
        return Intent.wants(owner)
                ? ". The operator tries again"
                : ifItLasts + "the pod returns to service where it is";
    }

    /** The advice is not to delete the pod, because the pod may serve again by the time that somebody follows it. */
    private static String nextStep(Reconciliation r) {
        return Intent.wants(r.resource())
                ? ". The operator does not delete it, and continues when the budget allows the eviction. Bring back the other pods "
                        + "that the budget counts, or let the budget allow more"
                : "";
    }

    private static boolean isLong(Duration age) {
        return age.compareTo(PATIENCE) >= 0;
    }

    /** Returns the age of a note about this very pod. Notes about other pods, or about its predecessor, do not count. */
    private static Optional<Duration> age(Reconciliation r, Step.EvictPod step, Purpose purpose) {
        return EvictionNotes.read(r.resource(), r.now()).stream()
                .filter(e -> e.purpose() == purpose && e.uid().equals(step.uid()))
                .map(EvictionRecord::age)
                .findFirst();
    }
}
