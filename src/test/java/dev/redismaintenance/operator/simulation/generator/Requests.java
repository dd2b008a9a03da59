package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Generates the random requests of tools and people: drains, evictions, rolling updates and manual maintenances. */
final class Requests {
    static final String DRAIN = "drain of ";
    static final String DRAINED = "drained: ";

    /**
     * The seconds between the notice of a spot instance and its shutdown. cluster-autoscaler gives up a drain after the
     * same time.
     */
    private static final int NOTICE = 120;

    private final CaseRun run;
    private final RandomChoices dice;
    private final SimulatedNamespace namespace;
    private final Activities activities;

    Requests(CaseRun run, RandomChoices dice) {
        this.run = run;
        this.dice = dice;
        namespace = run.namespace;
        activities = new Activities(namespace);
    }

    Activity any() {
        String worker = dice.any(run.workers);
        TrueCluster cluster = dice.any(run.withShards());
        return switch (dice.between(0, 19)) {
            case 0, 1, 2, 3, 4, 5, 6, 7 -> service(worker, drain(worker));
            case 8 -> service(worker, shortDrains(worker, dice.between(1, 3), dice.oneIn(2)));
            case 9 -> service(worker, dice.oneIn(3) ? autoscaler(worker) : spotNotice(worker));
            case 10, 11, 12, 13 -> service(worker, maintainWorker(worker));
            case 14 -> maintainPod(dice.any(cluster.pods()));
            case 15, 16 ->
                evict(dice.oneIn(3) ? dice.any(cluster.watched.topology.shards()) : List.of(dice.any(cluster.pods())));
            case 17 -> resize(dice.shuffled(cluster.pods()).subList(0, dice.between(1, 2)));
            default -> update(cluster);
        };
    }

    /**
     * Delays the work until no other tool services this worker, and until at least one other worker stays in service.
     */
    private Activity service(String worker, Activity work) {
        Activity turn = () -> run.serviced.size() < run.workers.size() - 1 && run.serviced.add(worker);
        return turn.then(work).then(Activity.once(() -> run.serviced.remove(worker)));
    }

    /**
     * Returns the random pause in which a worker or a pod is out of service. Some pauses exceed the two minutes for
     * which the operator waits for an absent replica. With local volumes, a replica stays absent for the whole pause,
     * so those clusters get long pauses more often.
     */
    private Activity outage() {
        boolean local = run.clusters.stream().anyMatch(cluster -> cluster.volumes == Volumes.LOCAL);
        return Activity.once(run::requestIsOver)
                .then(run.pause(dice.oneIn(local ? 2 : 8) ? dice.between(170, 200) : dice.between(0, 40)));
    }

    private Activity drain(String worker) {
        return run.begin(DRAIN + worker)
                .then(cordon(worker, true))
                .then(empty(worker))
                .then(outage())
                .then(cordon(worker, false));
    }

    private Activity empty(String worker) {
        Activity evictions = activities.evictAll(worker);
        return unlessCancelled(() -> evictions.act() || namespace.on(worker).isEmpty())
                .then(run.begin(DRAINED + worker));
    }

    private Activity cordon(String worker, boolean closed) {
        return Activity.once(() -> {
            if (closed) {
                run.cordoned.add(worker);
                namespace.pods.cordon(worker);
            } else {
                run.story.tell("uncordon of " + worker);
                run.cordoned.remove(worker);
                namespace.pods.uncordon(worker);
            }
        });
    }

    /**
     * Simulates a tool that drains with a timeout, and uncordons the worker after each attempt. After the last attempt,
     * the tool either gives up or drains without a timeout.
     */
    private Activity shortDrains(String worker, int attempts, boolean givesUp) {
        Activity all = run.begin(attempts + " short drains of " + worker);
        for (int i = 0; i < attempts; i++) {
            all = all.then(cordon(worker, true))
                    .then(atMost(dice.between(1, 15), activities.evictAll(worker)))
                    .then(cordon(worker, false))
                    .then(run.pause(dice.between(0, 20)));
        }
        return givesUp ? all : all.then(drain(worker));
    }

    /** cluster-autoscaler gives up after two minutes, and removes its taint. */
    private Activity autoscaler(String worker) {
        return run.begin("cluster-autoscaler removes " + worker)
                .then(Activity.once(() -> namespace.taintWithDeadline(worker, true)))
                .then(atMost(NOTICE, activities.evictAll(worker)))
                .then(run.pause(dice.between(5, 20)))
                .then(run.begin("the taint of " + worker + " ends"))
                .then(Activity.once(() -> namespace.taintWithDeadline(worker, false)));
    }

    /**
     * Simulates a spot instance that is reclaimed. The worker gets a removal taint, and later goes down with all pods
     * that are still on it. A new worker of the same name then replaces the old worker.
     */
    private Activity spotNotice(String worker) {
        return run.begin("spot notice for " + worker)
                .then(Activity.once(() -> {
                    run.doomed.add(worker);
                    namespace.spotNotice(worker);
                }))
                .then(atMost(NOTICE, activities.evictAll(worker)))
                .then(Activity.once(() -> namespace.on(worker).forEach(run::delete)))
                .then(run.pause(dice.between(15, 40)))
                .then(Activity.once(() -> {
                    run.story.tell(worker + " is replaced");
                    run.doomed.remove(worker);
                    namespace.taintWithDeadline(worker, false);
                }));
    }

    private Activity maintainWorker(String worker) {
        String name = "patch-" + worker;
        boolean drains = !dice.oneIn(4);
        Consumer<NodeMaintenanceSpec> options = options().andThen(spec -> spec.setNodeName(worker));
        Activity work = (drains ? empty(worker) : Activity.pause(0)).then(outage());
        Activity begin = run.begin("maintenance of " + worker + (drains ? " with a drain" : ""));
        return begin.then(
                run.withOperator
                        ? maintain(name, options, work)
                        : cordon(worker, true).then(work).then(cordon(worker, false)));
    }

    private Activity maintainPod(String pod) {
        String name = "repair-" + pod;
        Consumer<NodeMaintenanceSpec> options = options().andThen(spec -> spec.setPodName(pod));
        Activity work = (dice.oneIn(2) ? evict(List.of(pod)) : Activity.pause(0)).then(outage());
        Activity turn = () -> !run.personsMaintenances.containsKey(name);
        return turn.then(run.begin("maintenance of " + pod))
                .then(run.withOperator ? maintain(name, options, work) : work);
    }

    private Consumer<NodeMaintenanceSpec> options() {
        boolean replacesReplica = !dice.oneIn(3);
        Optional<Boolean> demote = Optional.of(dice.oneIn(2)).filter(given -> dice.oneIn(6));
        return spec -> {
            spec.setEvictHaReplica(replacesReplica);
            demote.ifPresent(spec::setDemoteNode);
        };
    }

    /**
     * Simulates a manual maintenance. The person does the work once the maintenance is Ready, and then deletes the
     * maintenance. If the maintenance stalls, the person deletes it without doing the work.
     */
    private Activity maintain(String name, Consumer<NodeMaintenanceSpec> options, Activity work) {
        Activity create = Activity.once(() -> {
            namespace.kubernetes.apply(name, null, options);
            NodeMaintenanceSpec spec =
                    namespace.kubernetes.get(name).orElseThrow().getSpec();
            run.personsMaintenances.put(name, spec);
            run.story.tell(name + " has demoteNode " + spec.getDemoteNode() + " and evictHaReplica "
                    + spec.isEvictHaReplica());
        });
        return create.then(unlessCancelled(() -> namespace.isReleased(name) || namespace.isStalled(name)))
                .then(Activity.onlyIf(
                        () -> namespace.isReleased(name),
                        Activity.once(() -> run.findings.reach(CoverageGoal.PERSONS_MAINTENANCE_READY, true))
                                .then(work)))
                .then(run.begin(name + " is deleted"))
                .then(Activity.once(() -> namespace.kubernetes.delete(name)))
                .then(() -> namespace.kubernetes.get(name).isEmpty())
                .then(Activity.once(() -> run.personsMaintenances.remove(name)));
    }

    private Activity evict(List<String> pods) {
        return run.begin("eviction of " + pods).then(unlessCancelled(activities.evictByName(pods)));
    }

    private Activity resize(List<String> pods) {
        Activity evictions = activities.resize(pods);
        return run.begin("VPA for " + pods)
                .then(unlessCancelled(() -> pods.stream().anyMatch(namespace.scaledDown::contains) || evictions.act()));
    }

    /** Simulates a rolling update. The update may fix crashing servers, introduce a new password, or be rolled back. */
    private Activity update(TrueCluster cluster) {
        boolean cures = dice.oneIn(2);
        boolean rotates = cluster.statefulSets.get(0).first.secret().isPresent() && dice.oneIn(3);
        boolean rollsBack = !rotates && dice.oneIn(3);
        List<SimulatedStatefulSets.Template> before = new ArrayList<>();
        Activity apply = Activity.once(() -> {
            SimulatedStatefulSets.Template old = cluster.statefulSets.get(0).wanted();
            before.add(old);
            if (rotates) {
                namespace.kubernetes.putSecret(old.secret().orElseThrow(), Map.of("password", "new"));
                cluster.hasNewPassword = true;
            }
            cluster.statefulSets.forEach(
                    set -> set.apply(old.next(old.secret(), old.cures() || (cures && !rollsBack))));
        });
        Activity rollBack = run.pause(dice.between(5, 40))
                .then(run.begin("rollback of " + cluster.name))
                .then(Activity.once(() -> cluster.statefulSets.forEach(set -> set.apply(before.get(0)))));
        return run.begin("update of " + cluster.name + (rotates ? " with a new password" : ""))
                .then(apply)
                .then(Activity.onlyIf(() -> rollsBack, rollBack))
                .then(() -> cluster.statefulSets.stream().allMatch(SimulatedStatefulSets.StatefulSet::isComplete));
    }

    private Activity unlessCancelled(Activity activity) {
        return () -> run.cancelled || activity.act();
    }

    private Activity atMost(int seconds, Activity activity) {
        Activity timeout = run.pause(seconds);
        return () -> timeout.act() || activity.act();
    }
}
