package dev.redismaintenance.plan.machine;

import static dev.redismaintenance.plan.machine.EvictionPolicy.DRAIN_TIME;
import static dev.redismaintenance.plan.machine.EvictionPolicy.START_TIMEOUT;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.MaintenanceStage;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which pods of a worker the operator evicts, and what happens after each eviction. The reconciliation of the
 * pod's cluster carries the eviction out, once the pod serves nothing.
 *
 * <ol>
 * <li>At the start of the maintenance, a pod is evicted if its shard has no copy outside the worker. The pod returns to
 *     service on another worker, and then the other pods of its shard can stop. If the pod does not become ready there,
 *     a manual maintenance is given up and lets the pod return. An automatic maintenance is never given up, and it
 *     first gives the drain some time to evict the pod.</li>
 * <li>With {@code evictPods: Always}, all pods are evicted once all of them are in maintenance.</li>
 * <li>At the end of the maintenance, a pod that runs on another worker is evicted once, so that the scheduler can put
 *     it back.</li>
 * </ol>
 */
public final class EvictionPlanner {
    private final WorkerSituation s;

    public EvictionPlanner(WorkerSituation situation) {
        this.s = situation;
    }

    public static Optional<Step.EvictPod> stepOf(Decision decision) {
        return decision instanceof Decision.Act act && act.step() instanceof Step.EvictPod step
                ? Optional.of(step)
                : Optional.empty();
    }

    /**
     * Returns the evictions that the operator has to record before it sends them. An eviction is first recorded when
     * its pod serves nothing.
     *
     * <p>The time limit for the recreated pod's start is measured from the record. While the old pod still exists, the
     * record is therefore written again, so that a delayed eviction does not shorten that time. The exception is a pod
     * that an automatic maintenance moves: there the record's age also tells how long the operator has waited for the
     * drain to evict the pod.
     */
    public List<Step.EvictPod> toNote(List<Step.EvictPod> wanted) {
        Stream<Step.EvictPod> first = wanted.stream()
                .filter(step -> isClosed(part(step))
                        && s.evicting().asked().stream()
                                .noneMatch(e -> stepOf(e).equals(step)));
        Stream<Step.EvictPod> renewed = s.evicting().asked().stream()
                .filter(e -> e.age().compareTo(EvictionPolicy.BUDGET_TIME) >= 0
                        && !(s.automatic() && e.purpose() == Purpose.MOVE))
                .filter(e -> wanted.contains(stepOf(e))
                        || s.parts().stream().anyMatch(p -> p.awaitsBudget() && stillExists(p, e)))
                .map(EvictionPlanner::stepOf);
        return Stream.concat(first, renewed).toList();
    }

    /**
     * Returns the status that the worker's maintenance shows while a pod waits to be evicted. The eviction itself is
     * sent by the reconciliation of the pod's Redis cluster. A decision that is no eviction is returned unchanged.
     */
    public Decision meanwhile(Decision wanted) {
        Optional<Step.EvictPod> step = stepOf(wanted);
        if (step.isEmpty()) {
            return wanted;
        }
        WorkerPod p = part(step.get());
        if (!isClosed(p)) {
            return Decisions.wait(
                    Reason.EvictingPods,
                    p.away()
                            ? "pod " + p.pod() + " moves back when no other pod of its cluster waits for an eviction"
                            : "pod " + p.pod() + " is not evicted yet: " + PodText.continuing(p.pod(), p.message()));
        }
        if (p.awaitsBudget()) {
            return Decisions.wait(Reason.BudgetRefuses, p.message());
        }
        boolean leftToDrain = step.get().purpose() == Purpose.MOVE
                && request(p, Purpose.MOVE)
                        .map(e -> EvictionPolicy.isLeftToDrain(e, s.automatic()))
                        .orElse(s.automatic());
        return Decisions.wait(
                Reason.EvictingPods,
                leftToDrain
                        ? "pod " + p.pod()
                                + " serves nothing and must move to another worker first. If no drain evicts it within "
                                + DRAIN_TIME.toSeconds() + " s, the operator does"
                        : wanted.message());
    }

    private static Step.EvictPod stepOf(EvictionRecord note) {
        return new Step.EvictPod(note.pod(), note.uid(), note.purpose());
    }

    private WorkerPod part(Step.EvictPod step) {
        return s.parts().stream()
                .filter(p -> p.pod().equals(step.pod()) && !p.ending())
                .findFirst()
                .orElseThrow();
    }

    private static boolean isClosed(WorkerPod p) {
        return p.stage().servesNothing() && !p.away();
    }

    /**
     * Returns the next step for a pod that has to move to another worker first. Returns empty while the pod's own
     * maintenance is still taking it out of service.
     */
    Optional<Decision> move(WorkerPod p) {
        Optional<EvictionRecord> asked = request(p, Purpose.MOVE);
        // a drain may have evicted the pod before the operator did
        boolean moved =
                asked.isPresent() ? !stillExists(p, asked.get()) : p.seat().isPresent() && !isHere(p);
        if (!moved) {
            return p.stage() == MaintenanceStage.VACATED
                    ? evict(
                            p,
                            Purpose.MOVE,
                            "it serves nothing and must move to another worker, because its shard has no copy outside "
                                    + s.kubernetesNode())
                    : Optional.empty();
        }
        if (isReady(p)) {
            return Optional.of(Decisions.act(
                    new Step.EndPod(p.pod()),
                    Reason.EvictingPods,
                    "pod " + p.pod()
                            + " now runs on worker "
                            + p.seat().flatMap(PodLocation::machine).orElse("?") + " and returns to service there"));
        }
        return Optional.of(awaitStart(p, asked));
    }

    private Decision awaitStart(WorkerPod p, Optional<EvictionRecord> asked) {
        Optional<String> cause = unreadyCause(p);
        String message = "pod " + p.pod() + " was evicted and is not ready on another worker yet"
                + cause.map(w -> ": " + w).orElse("");
        boolean scheduled = p.seat().flatMap(PodLocation::machine).isPresent();
        Duration newNodeTime = s.evicting().newNodeTime();
        // a manual maintenance is undone after this limit, so it waits long enough for a new worker and a retried image
        // pull. An automatic maintenance only reports the problem, so it can do so sooner for a scheduled pod
        Duration limit =
                s.automatic() && scheduled ? START_TIMEOUT : Collections.max(List.of(START_TIMEOUT, newNodeTime));
        Duration timeout = s.automatic() ? limit.plus(DRAIN_TIME) : limit;
        if (cause.isEmpty()
                || asked.filter(e -> e.age().compareTo(timeout) >= 0).isEmpty()) {
            boolean needsNode = cause.isPresent() && !scheduled && !newNodeTime.isZero();
            return Decisions.wait(Reason.EvictingPods, message + (needsNode ? "; a new worker may still come" : ""));
        }
        if (!s.automatic()) {
            return Decisions.act(
                    new Step.GiveUp(p.pod(), asked.get().uid()),
                    Reason.NotReadyElsewhere,
                    message + "; the maintenance is given up");
        }
        // giving up would not bring the pod back, because the operator cannot remove the drain's cordon or taint
        String fix = scheduled ? "Fix that" : "Add or uncordon a worker that can take it";
        return Decisions.refuse(
                scheduled ? Reason.NotReadyElsewhere : Reason.NoOtherMachine,
                message + ". " + fix + ", or end the drain of " + s.kubernetesNode()
                        + ". The maintenance continues when the pod is ready");
    }

    /** Undoes the maintenance after a moved pod did not become ready, so that the cluster is no worse off than before. */
    Optional<Decision> rollBack() {
        Optional<EvictionRecord> givenUp = s.evicting().asked().stream()
                .filter(e -> e.purpose() == Purpose.GIVEN_UP)
                .findFirst();
        return givenUp.map(
                e -> rollBack("pod " + e.pod() + " had to move to another worker, because its shard has no copy "
                        + "outside "
                        + s.kubernetesNode()
                        + ", but did not become ready there"));
    }

    private Decision rollBack(String why) {
        if (s.ours() && s.cordon().filter(Cordon::unschedulable).isPresent()) {
            return Decisions.act(
                    new Step.UncordonNode(),
                    Reason.NotReadyElsewhere,
                    why + "; uncordoning worker " + s.kubernetesNode() + ", so that it can return");
        }
        for (WorkerPod p : WorkerReturn.lastFirst(s.parts())) {
            if (!p.ending() && isReady(p)) {
                return Decisions.act(
                        new Step.EndPod(p.pod()),
                        Reason.NotReadyElsewhere,
                        why + "; pod " + p.pod() + " returns to service");
            }
            if (!p.ending() && isElsewhere(p) && !wasEvicted(p, Purpose.RETURN)) {
                return evict(p, Purpose.RETURN, "it does not become ready on its worker, and may return")
                        .orElseThrow();
            }
        }
        List<String> away = s.parts().stream().map(WorkerPod::pod).toList();
        String foreign = s.cordon().filter(Cordon::foreign).isPresent()
                ? "; uncordon worker " + s.kubernetesNode() + ", so that it can return"
                : "";
        return Decisions.refuse(
                Reason.NotReadyElsewhere,
                why
                        + (away.isEmpty()
                                ? ". All pods serve as before. The events of this NodeMaintenance have the cause. Fix it, then "
                                        + "delete this NodeMaintenance and create it again"
                                : "; not back yet: " + String.join(", ", away)
                                        + s.parts().stream()
                                                .flatMap(p -> unreadyCause(p).stream())
                                                .findFirst()
                                                .map(w -> " (" + w + ")")
                                                .orElse("")
                                        + foreign));
    }

    List<Decision> evictAll() {
        return s.parts().stream()
                .filter(p -> isHere(p) && !p.ending() && s.evicting().empties(p.pod()) && !wasEvicted(p, Purpose.EMPTY))
                .flatMap(p -> evict(
                        p, Purpose.EMPTY, "it is in maintenance, and all pods must leave worker " + s.kubernetesNode())
                        .stream())
                .toList();
    }

    /**
     * Evicts a moved pod before the pod's maintenance ends, so that the pod can return to its former worker. If the pod
     * does not become ready, its maintenance ends anyway and reports the problem.
     */
    Optional<Decision> evictToReturn(WorkerPod p) {
        Optional<EvictionRecord> asked = request(p, Purpose.RETURN);
        // another drain is moving the pod right now, and the pod's next worker is not known yet
        if (asked.isEmpty()
                && s.evicting().awaitsHome()
                && p.away()
                && p.seat().flatMap(PodLocation::machine).isEmpty()) {
            return Optional.of(
                    Decisions.wait(Reason.WaitingToReturn, "pod " + p.pod() + " runs on no worker at the moment"));
        }
        if (asked.isPresent() && !stillExists(p, asked.get())) {
            return isReady(p) || asked.get().age().compareTo(START_TIMEOUT) >= 0
                    ? Optional.empty()
                    : Optional.of(Decisions.wait(
                            Reason.EvictingPods,
                            "pod " + p.pod() + " was evicted, so that it can return to worker "
                                    + s.kubernetesNode() + ", and is not ready yet"
                                    + unreadyCause(p).map(w -> ": " + w).orElse("")));
        }
        // a pod that is not scheduled yet needs no eviction to return
        boolean returns = s.evicting().returning().contains(p.pod()) && isElsewhere(p) && !p.visits();
        if (!returns || s.cordon().isEmpty() || !s.evicting().whenNeeded()) {
            return Optional.empty();
        }
        if (s.cordon().get().unschedulable()) {
            String message = "pod " + p.pod() + " returns when worker " + s.kubernetesNode() + " is uncordoned";
            return s.evicting().awaitsHome()
                    ? Optional.of(Decisions.wait(Reason.WaitingToReturn, message))
                    : Optional.empty();
        }
        if (p.stage().stalled()) {
            return Optional.of(Decisions.act(
                    new Step.EndPod(p.pod()),
                    Reason.LeavingNodes,
                    "pod " + p.pod() + " returns to service where it is: " + p.message()));
        }
        return evict(p, Purpose.RETURN, "it can move back to worker " + s.kubernetesNode());
    }

    /**
     * Ends the maintenance of a pod that originally ran elsewhere, and came to this worker only during an earlier
     * maintenance. Such a pod need not return here, so its maintenance ends once it is ready on another worker.
     */
    Optional<Decision> endVisit(WorkerPod p) {
        return Optional.of(p)
                .filter(pod -> pod.visits() && isElsewhere(pod) && isReady(pod))
                .map(pod -> Decisions.act(
                        new Step.EndPod(pod.pod()),
                        Reason.EvictingPods,
                        "pod " + pod.pod() + " has left worker " + s.kubernetesNode()
                                + ", which is not its original worker"));
    }

    private Optional<Decision> evict(WorkerPod p, Purpose purpose, String why) {
        return p.seat()
                .map(location -> location.terminating()
                        ? Decisions.wait(
                                Reason.EvictingPods,
                                "pod " + p.pod() + " is being deleted. If its worker is down "
                                        + "for good, delete the worker or give it the taint node.kubernetes.io/out-of-service")
                        : Decisions.act(
                                new Step.EvictPod(p.pod(), location.uid(), purpose),
                                Reason.EvictingPods,
                                "evicting pod " + p.pod() + ": " + why));
    }

    private Optional<EvictionRecord> request(WorkerPod p, Purpose purpose) {
        return s.evicting().asked().stream()
                .filter(e -> e.pod().equals(p.pod()) && e.purpose() == purpose)
                .findFirst();
    }

    /** Returns whether the pod that was to be evicted still exists, with the same UID. */
    private static boolean stillExists(WorkerPod p, EvictionRecord asked) {
        return p.seat().filter(location -> location.uid().equals(asked.uid())).isPresent();
    }

    private boolean wasEvicted(WorkerPod p, Purpose purpose) {
        return request(p, purpose).filter(e -> !stillExists(p, e)).isPresent();
    }

    private static boolean isReady(WorkerPod p) {
        return p.seat().filter(PodLocation::ready).isPresent();
    }

    /** Returns whether the pod's eviction for {@code evictPods: Always} was requested, but has not happened yet. */
    boolean isEmptying(WorkerPod p) {
        return request(p, Purpose.EMPTY)
                .filter(e -> s.evicting().always() && stillExists(p, e))
                .isPresent();
    }

    private static Optional<String> unreadyCause(WorkerPod p) {
        return p.seat().flatMap(PodLocation::unreadyCause);
    }

    private boolean isElsewhere(WorkerPod p) {
        return p.seat().flatMap(PodLocation::machine).isPresent() && !isHere(p);
    }

    private boolean isHere(WorkerPod p) {
        return p.seat()
                .flatMap(PodLocation::machine)
                .filter(s.kubernetesNode()::equals)
                .isPresent();
    }
}
