package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.DelayedCall;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Generates a random deletion, resize or scale-down of a pod, and checks {@link Rule#DELETION_GETS_HANDOVER}. The
 * webhook can delay a deletion or a resize, but never refuses either.
 */
final class Deletions {
    /** The seconds after which all servers and the operator's caches have noticed a fault or a stopped pod. */
    private static final int CALM = 15;
    /**
     * The seconds after an election in which Redis may refuse another failover of the same shard, so that a deleted
     * primary cannot hand over. This is four times the node timeout of the simulated servers, plus the duration of the
     * webhook call.
     */
    private static final int ELECTION_PAUSE = 20 + DelayedCall.PATIENCE;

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
            case 0, 1, 2, 3 -> delete(pod);
            case 4, 5 -> call("resize of ", pod, Disruption.Kind.RESIZE, call -> restart(pod));
            case 6 ->
                run.begin("a taint deletes the pods of " + worker)
                        .then(Activity.once(() -> namespace.on(worker).forEach(one -> run.start(delete(one)))));
            default -> new OwnerChanges(run, dice).scaleDownMember();
        };
    }

    private Activity delete(String pod) {
        return call("deletion of ", pod, Disruption.Kind.DELETION, call -> {
            if (call.hasHandedOver()) {
                namespace.pods.scheduler().evict(pod);
            } else {
                run.delete(pod);
            }
        });
    }

    private void restart(String pod) {
        TrueCluster cluster = run.clusterOf(pod);
        if (cluster.servers.up(pod) && !cluster.faulty.contains(pod)) {
            run.story.tell(pod + " restarts");
            cluster.changes();
            run.workloads.restart(pod);
        }
    }

    private Activity call(String what, String pod, Disruption.Kind kind, Consumer<DelayedCall> stop) {
        DelayedCall call = new DelayedCall(namespace, pod, kind);
        BooleanSupplier runs = () -> namespace.pods.exists(pod) && !namespace.pods.isTerminating(pod);
        WatchedCluster watched = namespace.clusterOf(pod);
        AtomicInteger earlier = new AtomicInteger();
        Activity begin = run.begin(what + pod)
                .then(Activity.once(() -> earlier.set(watched.handovers().size())));
        Activity end = Activity.once(() -> {
            check(
                    pod,
                    call,
                    watched.handovers().stream()
                            .skip(earlier.get())
                            .anyMatch(other -> !other.from().equals(pod)));
            stop.accept(call);
        });
        return Activity.onlyIf(runs, begin.then(call).then(Activity.onlyIf(runs, end)));
    }

    private void check(String pod, DelayedCall call, boolean behindFailover) {
        TrueCluster cluster = run.clusterOf(pod);
        call.warning().ifPresent(run.story::tell);
        run.findings.reach(CoverageGoal.HANDOVER_BEFORE_DELETION, call.hasHandedOver());
        if (call.response().refusal().isPresent()) {
            violated("the stop of " + pod + " is refused");
        }
        if (!run.withOperator || !cluster.servers.up(pod) || !cluster.ownsSlots(pod)) {
            return;
        }
        if (!call.hasFailed() && call.warning().isEmpty()) {
            violated("the primary " + pod + " stops without a warning");
        }
        boolean possible = cluster.hasMajority()
                && cluster.otherCopies(pod).stream().anyMatch(copy -> staysWithCopy(cluster, copy));
        if (possible
                && !run.findings.exempts(
                        Exemption.DELETION_BEHIND_FAILOVER, behindFailover && call.waited() >= DelayedCall.PATIENCE - 1)
                && !run.findings.exempts(
                        Exemption.REDIS_PAUSES_ELECTIONS, cluster.servers.pausesElections(pod, ELECTION_PAUSE))
                && !run.findings.exempts(
                        Exemption.DELETION_WITHOUT_OPERATOR, call.hasFailed() || run.operatorWasHinderedWithin(CALM))
                && !run.findings.exempts(
                        Exemption.DELETION_BESIDE_FAULT, !cluster.faulty.isEmpty() || cluster.changedWithin(CALM))) {
            violated("the primary " + pod + " stops beside " + cluster.otherCopies(pod));
        }
    }

    /**
     * Returns whether the pod has a working copy of its shard and will stay. A pod with the label {@code drainable}
     * does not qualify, because the operator has allowed it to stop at any moment.
     */
    private boolean staysWithCopy(TrueCluster cluster, String pod) {
        return !cluster.isBroken(pod) && !namespace.isDrainable(pod) && !namespace.scaledDown.contains(pod);
    }

    private void violated(String how) {
        run.findings.violated(Rule.DELETION_GETS_HANDOVER, how);
    }
}
