package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.drains.Disruption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** What kubectl, the StatefulSet controller and people do in a {@link SharedNamespace}. */
public final class Activities {
    /** The seconds after which kubectl repeats a refused eviction. */
    public static final int RETRY = 5;

    private final SharedNamespace namespace;

    public Activities(SharedNamespace namespace) {
        this.namespace = namespace;
    }

    /** Like {@code kubectl drain}. The worker stays cordoned. */
    public Activity drain(String worker) {
        return Activity.once(() -> namespace.pods.cordon(worker)).then(evictAll(worker));
    }

    /** Drains the worker, and uncordons it after a reboot of so many seconds. */
    public Activity reboot(String worker, int seconds) {
        return drain(worker).then(Activity.pause(seconds)).then(Activity.once(() -> namespace.pods.uncordon(worker)));
    }

    /** Like a drain with a timeout, whose tool uncordons the worker and tries again after a pause. */
    public Activity drainInAttempts(String worker, int attempt, int pause) {
        return inAttempts(worker, attempt, pause, RETRY, cordon -> {
            if (cordon) {
                namespace.pods.cordon(worker);
            } else {
                namespace.pods.uncordon(worker);
            }
        });
    }

    /** Like cluster-autoscaler with its defaults. A new worker of the same name replaces the removed one. */
    public Activity scaleDown(String worker) {
        return inAttempts(worker, 120, 180, 10, taint -> namespace.taintWithDeadline(worker, taint));
    }

    private Activity inAttempts(String worker, int attempt, int pause, int retry, Consumer<Boolean> close) {
        return new Activity() {
            private int second;

            @Override
            public boolean act() {
                int time = second++ % (attempt + pause);
                if (time == 0 || time == attempt) {
                    close.accept(time == 0);
                }
                if (time < attempt && time % retry == 0) {
                    namespace.on(worker).forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
                }
                return time < attempt && namespace.on(worker).isEmpty();
            }
        }.then(Activity.pause(RETRY)).then(Activity.once(() -> close.accept(false)));
    }

    /** Like the vertical pod autoscaler: each minute it asks for one pod after the other, until one is evicted. */
    public Activity resize(List<String> pods) {
        List<String> left = new ArrayList<>(pods);
        return every(60, () -> {
            left.stream()
                    .filter(pod -> namespace.pods.exists(pod) && namespace.stop(pod, Disruption.Kind.EVICTION))
                    .findFirst()
                    .ifPresent(left::remove);
            return left.isEmpty();
        });
    }

    /** Like a drain whose evictions pass the webhook and fail at a PodDisruptionBudget. It never ends. */
    public Activity drainAgainstBudget(String worker) {
        return Activity.once(() -> namespace.pods.cordon(worker)).then(every(RETRY, () -> {
            namespace.on(worker).forEach(pod -> namespace.admits(pod, Disruption.Kind.EVICTION));
            return false;
        }));
    }

    /** Asks for all pods of the worker until none is left. */
    public Activity evictAll(String worker) {
        return every(RETRY, () -> {
            namespace.on(worker).forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
            return namespace.on(worker).isEmpty();
        });
    }

    /** Asks for all these pods at once, and repeats that for the refused ones. */
    public Activity evict(List<String> pods, int period) {
        List<String> left = new ArrayList<>(pods);
        return every(period, () -> {
            left.removeIf(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
            return left.isEmpty();
        });
    }

    /** Like kubectl, which lists the pods once. A repeated request hits the successor of a pod that someone else has evicted. */
    public Activity evictByName(List<String> pods) {
        List<String> left = new ArrayList<>(pods);
        return every(RETRY, () -> {
            left.removeIf(pod -> !namespace.pods.exists(pod)
                    || namespace.pods.isTerminating(pod)
                    || namespace.stop(pod, Disruption.Kind.EVICTION));
            return left.isEmpty();
        });
    }

    /** Like the StatefulSet controller after a change of the template. */
    public Activity update(WatchedCluster cluster) {
        return update(cluster, "v2");
    }

    public Activity update(WatchedCluster cluster, String revision) {
        return Activity.once(() -> namespace.pods.template(cluster.name, revision))
                .then(() -> replaceNext(cluster));
    }

    private boolean replaceNext(WatchedCluster cluster) {
        List<String> names = new ArrayList<>(cluster.topology.pods());
        Collections.reverse(names);
        for (String name : names) {
            PodFacts pod = namespace.pods.find(name).orElseThrow();
            if (namespace.pods.update(cluster.name).orElseThrow().outdated(pod)) {
                namespace.stop(name, Disruption.Kind.CONTROLLER_DELETION);
                return false;
            }
            if (!pod.ready()) {
                return false;
            }
        }
        return true;
    }

    /** A person creates a maintenance of the worker, drains it if asked to, and deletes the maintenance. A stalled one is cancelled. */
    public Activity maintain(String worker, boolean drain, int seconds) {
        String name = "patch-" + worker;
        Activity evictions = evictAll(worker);
        return Activity.once(() -> namespace.kubernetes.apply(name, null, spec -> spec.setNodeName(worker)))
                .then(() -> namespace.isReleased(name) || namespace.isStalled(name))
                .then(() -> !drain || !namespace.isReleased(name) || evictions.act())
                .then(Activity.pause(seconds))
                .then(Activity.once(() -> namespace.kubernetes.delete(name)))
                .then(() -> namespace.kubernetes.get(name).isEmpty());
    }

    /** A server crashes, and the kubelet starts it again unless its pod was replaced meanwhile. */
    public Activity crash(WatchedCluster cluster, String pod, int seconds) {
        return Activity.once(() -> cluster.fail(pod))
                .then(Activity.pause(seconds))
                .then(Activity.once(() -> {
                    if (namespace.pods.exists(pod) && !cluster.servers.up(pod)) {
                        cluster.servers.restart(pod);
                    }
                }));
    }

    private static Activity every(int period, Activity attempt) {
        return new Activity() {
            private int second;

            @Override
            public boolean act() {
                return second++ % period == 0 && attempt.act();
            }
        };
    }
}
