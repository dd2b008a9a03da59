package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.server.ServerException;

/** Generates a random fault of a server or a worker. Each fault ends by itself. */
record ServerFaults(CaseRun run, RandomChoices dice) {

    /**
     * Chooses how a server crashes. A server without a PersistentVolumeClaim has its keys in an emptyDir, where the
     * keys survive a restart of the container.
     */
    static SimulatedStatefulSets.Crash crash(TrueCluster cluster, RandomChoices dice) {
        boolean script = dice.oneIn(4);
        if (cluster.volumes == Volumes.NONE) {
            return script
                    ? SimulatedStatefulSets.Crash.CONTAINER_STAYS_WITH_DATA
                    : SimulatedStatefulSets.Crash.CONTAINER_RESTARTS;
        }
        return script ? SimulatedStatefulSets.Crash.CONTAINER_STAYS : SimulatedStatefulSets.Crash.CONTAINER_ENDS;
    }

    Activity any() {
        TrueCluster cluster = dice.any(run.withShards());
        InMemoryCluster servers = cluster.servers;
        String pod = dice.any(cluster.pods());
        SimulatedStatefulSets.Crash how = crash(cluster, dice);
        return switch (dice.between(0, 6)) {
            case 0, 1 -> fault(pod, "crashes", () -> run.workloads.crash(pod, how), () -> repair(pod));
            case 2 ->
                fault(
                        pod,
                        "is silent",
                        () -> servers.trouble(pod, ServerException.Kind.Unreachable, "no answer"),
                        () -> servers.noTrouble(pod));
            case 3 -> fault(pod, "cannot save", () -> servers.failSave(pod), () -> servers.freeDisk(pod));
            case 4 ->
                fault(
                        pod,
                        "cannot reach its primary",
                        () -> servers.cutLink(pod, true),
                        () -> servers.cutLink(pod, false));
            case 5 -> begin("kubectl delete pod --force " + pod).then(Activity.once(() -> run.delete(pod)));
            default -> workerFails(dice.any(run.workers));
        };
    }

    private void repair(String pod) {
        if (!run.namespace.scaledDown.contains(pod)) {
            run.workloads.repair(pod);
        }
    }

    private Activity begin(String event) {
        return run.begin(event)
                .then(Activity.once(() -> run.findings.reach(
                        CoverageGoal.FAULT_DURING_MAINTENANCE,
                        !run.maintenances().isEmpty())));
    }

    /** Returns a fault of random duration. The fault is skipped if the server is down or already has a fault. */
    private Activity fault(String pod, String what, Runnable start, Runnable end) {
        return fault(pod, what, dice.between(3, 45), start, end);
    }

    private Activity fault(String pod, String what, int seconds, Runnable start, Runnable end) {
        TrueCluster cluster = run.clusterOf(pod);
        Activity fault = begin(pod + " " + what + " for " + seconds + " s")
                .then(Activity.once(() -> {
                    cluster.faulty.add(pod);
                    cluster.changes();
                    start.run();
                }))
                .then(run.pause(seconds))
                .then(Activity.once(() -> {
                    cluster.faulty.remove(pod);
                    cluster.changes();
                    end.run();
                }));
        return Activity.onlyIf(() -> cluster.servers.up(pod) && !cluster.faulty.contains(pod), fault);
    }

    /** All servers of the worker stop at once, and start again with their files. */
    private Activity workerFails(String worker) {
        int seconds = dice.between(10, 45);
        RandomChoices own = dice.part();
        return Activity.once(() -> {
            for (String pod : run.namespace.on(worker)) {
                SimulatedStatefulSets.Crash how = crash(run.clusterOf(pod), own);
                run.start(fault(
                        pod, "fails with " + worker, seconds, () -> run.workloads.crash(pod, how), () -> repair(pod)));
            }
        });
    }
}
