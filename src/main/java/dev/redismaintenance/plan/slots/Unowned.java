package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What becomes of slots that this maintenance moved and that nobody claims any more?
 *
 * <p>A target that has taken a slot and is replaced by its replica before that one has heard of it leaves the slot without an owner, when
 * the source has given it up already (redis 7.0, measured). Two operators at once can leave each end saying that the other has it
 * (redis 8.0, seen once). Its keys are on one of the two ends, so that end takes it:
 * <ol>
 * <li>only slots that were told to go by this maintenance, and only while nothing moves ({@link Situation#lost}): in between, a
 *     look may see a slot with nobody, so whoever sees one looks again before anything is decided;</li>
 * <li>only when every primary answers and none is held for failed: one that is silent may own it;</li>
 * <li>whether still nobody claims it, and which of the two has the keys, is looked up when the step is carried out, just before it is
 *     done; keys on both sides are for a person to decide.</li>
 * </ol>
 */
final class Unowned {
    private Unowned() {
    }

    static Optional<Decision> adopt(Situation s, Reason reason) {
        SlotRanges lost = s.lost();
        if (lost.isEmpty()) {
            return Optional.empty();
        }
        String silent = s.view().all().stream().filter(m -> m.role() == Role.PRIMARY && (!m.reachable() || m.failing()))
                .filter(m -> !s.isRemoved(m.id())).map(Member::name).collect(Collectors.joining(", "));
        if (!silent.isEmpty()) {
            return Optional.of(Decisions.wait(reason, "slots " + lost + " have no owner. It may be " + silent + ", which does not answer"));
        }
        List<Transfer> ends = new ArrayList<>();
        for (Transfer t : s.recorded().orElseThrow().transfers()) {
            SlotRanges slots = t.slots().common(lost);
            Optional<Member> from = s.view().primaryOf(t.from());
            Optional<Member> to = s.view().primaryOf(t.to());
            if (!slots.isEmpty() && from.isPresent() && to.isPresent()) {
                ends.add(new Transfer(from.get().id(), to.get().id(), slots));
            }
        }
        if (!ends.isEmpty()) {
            return Optional.of(Decisions.act(new Step.Adopt(ends), reason, ends.stream().map(t -> "slots " + t.slots()
                    + " no longer have an owner. "
                    + s.view().nameOf(t.to()) + " or " + s.view().nameOf(t.from()) + " takes them, whichever has their "
                    + "keys").collect(Collectors.joining("; "))));
        }
        return Optional.of(Decisions.wait(reason, "slots " + lost + " have no owner, and neither node of their migration is available. "
                + "Assign them to the node that has their keys"));
    }
}
