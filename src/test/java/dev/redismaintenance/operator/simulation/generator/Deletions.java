package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.resource.DeletionRequest;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Generates random deletions, a resize or a scale-down, and checks {@link Rule#DELETION_KEEPS_KEYS}. A pod that passes
 * without a warning is judged like an evicted one, by the other oracles.
 */
final class Deletions {

    private final CaseRun run;
    private final RandomChoices dice;
    private final SimulatedNamespace namespace;

    Deletions(CaseRun run, RandomChoices dice) {
        this.run = run;
        this.dice = dice;
        namespace = run.namespace;
    }

    Activity any() {
        TrueCluster cluster = dice.any(run.withShards());
        List<String> shard = dice.any(cluster.watched.topology.shards());
        String pod = dice.oneIn(4) ? dice.any(shard) : shard.get(0);
        String worker = dice.any(run.workers);
        return switch (dice.between(0, 9)) {
            case 0, 1 -> delete(pod);
            case 2 -> deleteInTurn(pod, shard);
            case 3 -> deleteInTurn(pod, dice.oneIn(2) ? cluster.pods() : List.of());
            case 4, 5 ->
                call("resize of ", pod, new DelayedCall(namespace, pod, Disruption.Kind.RESIZE), this::restart);
            case 6 ->
                run.begin("a taint deletes the pods of " + worker)
                        .then(Activity.once(() -> namespace.on(worker).forEach(one -> run.start(preempt(one)))));
            default -> new OwnerChanges(run, dice).scaleDownMember();
        };
    }

    /** kubectl sends each deletion as soon as the one before it has its answer. */
    private Activity deleteInTurn(String first, List<String> others) {
        return Stream.concat(Stream.of(first), others.stream())
                .distinct()
                .map(this::delete)
                .reduce(Activity::then)
                .orElseThrow();
    }

    private Activity delete(String pod) {
        DelayedCall call = new DelayedCall(namespace, pod, Disruption.Kind.DELETION);
        return call("deletion of ", pod, call, passed -> stop(pod, call));
    }

    private Activity preempt(String pod) {
        DelayedCall call = DelayedCall.preemption(namespace, pod);
        return call("preemption of ", pod, call, passed -> stop(pod, call))
                .then(Activity.once(() -> call.response()
                        .refusal()
                        .filter(why -> call.waited() > DeletionRequest.LONGEST_PREEMPTION.toSeconds())
                        .filter(why -> runs(pod) && !run.clusterOf(pod).changedWithin(call.waited()))
                        .ifPresent(why -> violated("the preemption of " + pod + " fails: " + why))));
    }

    private void stop(String pod, DelayedCall call) {
        if (call.hasFailed() || call.warning().isPresent()) {
            run.delete(pod);
        } else {
            run.deleteReleased(pod);
        }
    }

    private void restart(String pod) {
        TrueCluster cluster = run.clusterOf(pod);
        if (cluster.servers.up(pod) && !cluster.faulty.contains(pod)) {
            run.story.tell(pod + " restarts");
            cluster.changes();
            run.workloads.restart(pod);
        }
    }

    private boolean runs(String pod) {
        return namespace.pods.exists(pod) && !namespace.pods.isTerminating(pod);
    }

    private Activity call(String what, String pod, DelayedCall call, Consumer<String> stop) {
        BooleanSupplier runs = () -> runs(pod);
        Activity end = Activity.once(() -> {
            run.findings.reach(CoverageGoal.DELETION_WAITS_FOR_COPY, call.calls() > 1);
            if (call.response().refusal().isEmpty()) {
                check(pod, call);
                stop.accept(pod);
            }
        });
        return Activity.onlyIf(runs, run.begin(what + pod).then(call).then(Activity.onlyIf(runs, end)));
    }

    /** Judges a request that the operator has let pass. */
    private void check(String pod, DelayedCall call) {
        TrueCluster cluster = run.clusterOf(pod);
        call.warning().ifPresent(run.story::tell);
        if (!run.withOperator || !cluster.servers.up(pod)) {
            return;
        }
        run.findings.reach(
                CoverageGoal.HANDOVER_BEFORE_DELETION,
                !cluster.ownsSlots(pod)
                        && cluster.watched.handovers().stream()
                                .anyMatch(handover -> handover.from().equals(pod)));
        boolean lastCopy = cluster.primaryFor(pod).isPresent()
                && cluster.servers.holdsKeys(pod)
                && cluster.otherCopies(pod).isEmpty();
        if (!(cluster.ownsSlots(pod) || lastCopy)
                || run.findings.exempts(Exemption.DELETION_WITHOUT_OPERATOR, call.hasFailed())
                || run.findings.exempts(
                        Exemption.PREEMPTION_CANNOT_WAIT,
                        call.preempts() && call.waited() >= DeletionRequest.LONGEST_PREEMPTION.toSeconds())) {
            return;
        }
        if (call.warning().isEmpty()) {
            violated(pod + " stops without a warning, although its shard needs it");
        } else if (!cluster.volumes.keepsNodeId()) {
            violated(pod + " stops without a lasting volume, although its shard needs it");
        } else if (cluster.hasMajority() && otherMembers(cluster, pod).anyMatch(other -> isSound(cluster, other))) {
            violated(pod + " stops, although it could have waited for another copy");
        }
    }

    private Stream<String> otherMembers(TrueCluster cluster, String pod) {
        return cluster.pods().stream()
                .filter(other -> !other.equals(pod) && cluster.primaryFor(other).equals(cluster.primaryFor(pod)));
    }

    /** Returns whether the pod is a copy of its shard, or will be one without anybody's help. */
    private boolean isSound(TrueCluster cluster, String pod) {
        return !cluster.isBroken(pod)
                && !namespace.scaledDown.contains(pod)
                && !namespace.pods.scheduler().stuck(pod);
    }

    private void violated(String how) {
        run.findings.violated(Rule.DELETION_KEEPS_KEYS, how);
    }
}
