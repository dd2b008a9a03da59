package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.EvictionRecord;
import dev.redismaintenance.plan.EvictionRecord.Purpose;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.Part.State;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * When is a pod of a Kubernetes Node evicted, and what follows? Only pods whose NodeMaintenance has made them serve nothing.
 *
 * <ol>
 * <li>On the way in, one whose shard has no copy outside the machine: it is made anew on another one and put back into service there, and
 * the others of its shard can leave after it. Where it does not become ready, it may return, and nothing else is done.</li>
 * <li>When all are in maintenance, and no pod is to be left: all of them.</li>
 * <li>On the way out, one that runs elsewhere: once, so that the scheduler can use the machine again.</li>
 * </ol>
 */
final class EvictionPlanner {
    /** How long something may be wrong with a pod that was made anew: images are tried again, and the scheduler waits for room. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    private final MachineSituation s;

    EvictionPlanner(MachineSituation situation) {
        this.s = situation;
    }

    Optional<Decision> move() {
        return s.parts().stream()
                .filter(p -> p.moves() && !p.state().ending())
                .findFirst()
                .flatMap(this::move);
    }

    private Optional<Decision> move(Part p) {
        Optional<EvictionRecord> asked = asked(p, Purpose.MOVE);
        // a drain may have evicted it before
        boolean moved = asked.isPresent() ? !isStill(p, asked.get()) : p.seat().isPresent() && !isHere(p);
        if (!moved) {
            return p.state() == State.LEFT
                    ? evict(
                            p,
                            Purpose.MOVE,
                            "it serves nothing and must move to another Kubernetes Node, because its shard has no copy outside "
                                    + s.kubernetesNode())
                    : Optional.empty();
        }
        if (p.seat().filter(PodLocation::ready).isPresent()) {
            return Optional.of(Decisions.act(
                    new Step.EndPod(p.pod()),
                    Reason.EvictingPods,
                    "pod " + p.pod()
                            + " now runs on Kubernetes Node "
                            + p.seat().flatMap(PodLocation::machine).orElse("?") + " and returns to service there"));
        }
        Optional<String> wrong = p.seat().flatMap(PodLocation::standstill);
        String told = "pod " + p.pod() + " was evicted and is not ready on another Kubernetes Node yet"
                + wrong.map(w -> ": " + w).orElse("");
        return Optional.of(
                wrong.isPresent()
                                && asked.filter(e -> e.age().compareTo(PATIENCE) >= 0)
                                        .isPresent()
                        ? Decisions.act(
                                new Step.GiveUp(p.pod(), asked.get().uid()),
                                Reason.NotReadyElsewhere,
                                told + "; the maintenance is given up")
                        : Decisions.wait(Reason.EvictingPods, told));
    }

    /** A pod has not become ready elsewhere: the cluster is to be no worse off than before, so it may return, and all serve again. */
    Optional<Decision> takeBack() {
        Optional<EvictionRecord> givenUp = s.evicting().asked().stream()
                .filter(e -> e.purpose() == Purpose.GIVEN_UP)
                .findFirst();
        return givenUp.map(e ->
                takeBack("pod " + e.pod() + " had to move to another Kubernetes Node, because its shard has no copy "
                        + "outside "
                        + s.kubernetesNode()
                        + ", but did not become ready there"));
    }

    private Decision takeBack(String why) {
        if (s.ours() && s.cordon().filter(Cordon::unschedulable).isPresent()) {
            return Decisions.act(
                    new Step.UncordonNode(),
                    Reason.NotReadyElsewhere,
                    why + "; uncordoning Kubernetes Node " + s.kubernetesNode() + ", so that it can return");
        }
        for (Part p : MachineReturn.lastFirst(s.parts())) {
            if (!p.state().ending() && p.seat().filter(PodLocation::ready).isPresent()) {
                return Decisions.act(
                        new Step.EndPod(p.pod()),
                        Reason.NotReadyElsewhere,
                        why + "; pod " + p.pod() + " returns to service");
            }
            boolean elsewhere = p.seat()
                    .flatMap(PodLocation::machine)
                    .filter(m -> !m.equals(s.kubernetesNode()))
                    .isPresent();
            if (!p.state().ending()
                    && elsewhere
                    && asked(p, Purpose.RETURN).filter(e -> !isStill(p, e)).isEmpty()) {
                return evict(p, Purpose.RETURN, "it does not become ready on its Kubernetes Node, and may return")
                        .orElseThrow();
            }
        }
        List<String> away = s.parts().stream().map(Part::pod).toList();
        String foreign = s.cordon().filter(Cordon::foreign).isPresent()
                ? "; uncordon Kubernetes Node " + s.kubernetesNode() + ", so that it can return"
                : "";
        return Decisions.refuse(
                Reason.NotReadyElsewhere,
                why
                        + (away.isEmpty()
                                ? ". All pods serve as before. The events of this NodeMaintenance have the cause. Fix it, then "
                                        + "delete this NodeMaintenance and create it again"
                                : "; not back yet: " + String.join(", ", away)
                                        + s.parts().stream()
                                                .flatMap(p -> p.seat().stream())
                                                .flatMap(seat -> seat.standstill().stream())
                                                .findFirst()
                                                .map(w -> " (" + w + ")")
                                                .orElse("")
                                        + foreign));
    }

    Optional<Decision> empty() {
        return s.parts().stream()
                .filter(p -> isHere(p) && s.evicting().empties(p.pod()))
                .filter(p -> asked(p, Purpose.EMPTY).filter(e -> !isStill(p, e)).isEmpty())
                .findFirst()
                .flatMap(p -> evict(
                        p,
                        Purpose.EMPTY,
                        "it is in maintenance, and all pods must leave Kubernetes Node " + s.kubernetesNode()));
    }

    /** Before it comes back: it is closed still. Where it does not become ready it comes back all the same, which tells of it. */
    Optional<Decision> sendHome(Part p) {
        Optional<EvictionRecord> asked = asked(p, Purpose.RETURN);
        if (asked.isPresent() && !isStill(p, asked.get())) {
            return p.seat().filter(PodLocation::ready).isPresent()
                            || asked.get().age().compareTo(PATIENCE) >= 0
                    ? Optional.empty()
                    : Optional.of(Decisions.wait(
                            Reason.EvictingPods,
                            "pod " + p.pod() + " was evicted, so that it can return to Kubernetes Node "
                                    + s.kubernetesNode() + ", and is not ready yet"
                                    + p.seat()
                                            .flatMap(PodLocation::standstill)
                                            .map(w -> ": " + w)
                                            .orElse("")));
        }
        boolean open = s.cordon().filter(c -> !c.unschedulable()).isPresent();
        // one that no machine has taken yet can be placed here as it is
        boolean away = p.seat()
                .flatMap(PodLocation::machine)
                .filter(m -> !m.equals(s.kubernetesNode()))
                .isPresent();
        Optional<String> homeward = Optional.ofNullable(s.evicting().homeward().get(p.pod()))
                .filter(why -> open && s.evicting().whenNeeded() && away);
        return homeward.flatMap(
                why -> evict(p, Purpose.RETURN, "it can return to Kubernetes Node " + s.kubernetesNode() + "; " + why));
    }

    private Optional<Decision> evict(Part p, Purpose purpose, String why) {
        return p.seat()
                .map(seat -> seat.terminating()
                        ? Decisions.wait(Reason.EvictingPods, "pod " + p.pod() + " is being deleted")
                        : Decisions.act(
                                new Step.EvictPod(p.pod(), seat.uid(), purpose),
                                Reason.EvictingPods,
                                "evicting pod " + p.pod() + ": " + why));
    }

    private Optional<EvictionRecord> asked(Part p, Purpose purpose) {
        return s.evicting().asked().stream()
                .filter(e -> e.pod().equals(p.pod()) && e.purpose() == purpose)
                .findFirst();
    }

    /** The very pod that was to go is still there. */
    private static boolean isStill(Part p, EvictionRecord asked) {
        return p.seat().filter(seat -> seat.uid().equals(asked.uid())).isPresent();
    }

    private boolean isHere(Part p) {
        return p.seat()
                .flatMap(PodLocation::machine)
                .filter(s.kubernetesNode()::equals)
                .isPresent();
    }
}
