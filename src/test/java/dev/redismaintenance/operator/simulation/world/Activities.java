package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.operator.drains.Disruption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates the {@link Activity} objects that simulate kubectl, autoscalers, the StatefulSet controller and people in a
 * {@link SimulatedNamespace}.
 */
public final class Activities {
    /** The seconds after which kubectl repeats a refused eviction. */
    public static final int RETRY = 5;

    private final SimulatedNamespace namespace;

    public Activities(SimulatedNamespace namespace) {
        this.namespace = namespace;
    }

    /** Simulates {@code kubectl drain}. The worker stays cordoned afterwards. */
    public Activity drain(String worker) {
        return Activity.once(() -> namespace.pods.cordon(worker)).then(evictAll(worker));
    }

    /** Drains the worker, waits the given seconds for its reboot, and uncordons the worker. */
    public Activity reboot(String worker, int seconds) {
        return drain(worker).then(Activity.pause(seconds)).then(Activity.once(() -> namespace.pods.uncordon(worker)));
    }

    /**
     * Simulates a tool that drains with a timeout. After each timeout, the tool uncordons the worker, pauses, and tries
     * again.
     */
    public Activity drainInAttempts(String worker, int attempt, int pause) {
        return inAttempts(worker, attempt, pause, RETRY, cordon -> {
            if (cordon) {
                namespace.pods.cordon(worker);
            } else {
                namespace.pods.uncordon(worker);
            }
        });
    }

    /**
     * Simulates how cluster-autoscaler removes a worker with its default settings. A new worker of the same name
     * replaces the removed worker.
     */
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

    /**
     * Simulates the Vertical Pod Autoscaler. Once a minute, it tries to evict the remaining pods in order, and stops at
     * the first eviction that succeeds.
     */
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

    /**
     * Simulates a drain whose evictions reach the webhook, but are always refused by a PodDisruptionBudget. This drain
     * never ends.
     */
    public Activity drainAgainstBudget(String worker) {
        return Activity.once(() -> namespace.pods.cordon(worker)).then(every(RETRY, () -> {
            namespace.on(worker).forEach(pod -> namespace.admits(pod, Disruption.Kind.EVICTION));
            return false;
        }));
    }

    /** Repeats the evictions of all pods on the worker until no pod is left there. */
    public Activity evictAll(String worker) {
        return every(RETRY, () -> {
            namespace.on(worker).forEach(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
            return namespace.on(worker).isEmpty();
        });
    }

    /** Tries to evict all these pods at once, and repeats the refused evictions every {@code period} seconds. */
    public Activity evict(List<String> pods, int period) {
        List<String> left = new ArrayList<>(pods);
        return every(period, () -> {
            left.removeIf(pod -> namespace.stop(pod, Disruption.Kind.EVICTION));
            return left.isEmpty();
        });
    }

    /**
     * Evicts the pods by name, as kubectl does after it has listed them once. If somebody else has evicted a pod
     * meanwhile, the repeated request hits the recreated pod of the same name.
     */
    public Activity evictByName(List<String> pods) {
        List<String> left = new ArrayList<>(pods);
        return every(RETRY, () -> {
            left.removeIf(pod -> !namespace.pods.exists(pod)
                    || namespace.pods.isTerminating(pod)
                    || namespace.stop(pod, Disruption.Kind.EVICTION));
            return left.isEmpty();
        });
    }

    /** Simulates the StatefulSet controller after a change of the pod template. */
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

    /**
     * Simulates a person who creates a maintenance of the worker, drains the worker if {@code drain} is set, and
     * deletes the maintenance. If the maintenance stalls, the person skips the drain.
     */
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
