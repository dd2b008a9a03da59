package dev.redismaintenance.plan.settings;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Recorded;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.Optional;

/**
 * Would this node leave the shard that it is being made a replica of?
 *
 * <p>A shard with two working replicas gives one to any primary of the cluster that has lost its own; while duty moves from one
 * node to another a shard has one more than usual. Without the pin the servers and maintenance would move the node in turns.
 */
public final class Pin {
    private Pin() {
    }

    public static Optional<Decision> pin(Member node, Optional<Recorded> recorded) {
        return step(node, recorded).map(step -> Decisions.act(step, Reason.MovingReplicaDuty,
                "setting " + step.name() + " to " + step.value() + " on " + node.name() + ", so that it stays in its shard"));
    }

    /** Pins the next replica of this primary. */
    public static Optional<Decision> replicasOf(Situation s, Member primary) {
        return s.view().replicasOf(primary.id()).stream().flatMap(r -> pin(r, s.recorded()).stream()).findFirst();
    }

    /** Why it could not be pinned; empty where it is. */
    public static Optional<String> lacking(Member node, Optional<Recorded> recorded) {
        if (!node.reachable()) {
            return Optional.of(node.name() + " " + node.noAnswer());
        }
        String name = Setting.ALLOW_REPLICA_MIGRATION;
        boolean pinned = node.setting(name).filter(Setting.given(name)::equals).isPresent();
        return pinned || step(node, recorded).isPresent() ? Optional.empty()
                : Optional.of(node.name() + " did not answer when the snapshot was taken, so its setting could not be restored later");
    }

    /** What pins it, where it is not and where what to put back later was recorded. */
    private static Optional<Step.SetSetting> step(Member node, Optional<Recorded> recorded) {
        String name = Setting.ALLOW_REPLICA_MIGRATION;
        return node.setting(name).filter(actual -> !actual.equals(Setting.given(name)))
                .filter(actual -> recorded.flatMap(r -> r.placement().setting(node.id(), name)).isPresent())
                .map(actual -> new Step.SetSetting(node.id(), name, Setting.given(name)));
    }
}
