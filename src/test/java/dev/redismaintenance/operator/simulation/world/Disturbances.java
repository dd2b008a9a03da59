package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.LeaseState;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Creates events after which the cluster may need a pod that a tool is trying to evict. Each activity ends by itself,
 * and leaves the cluster as it was.
 */
public final class Disturbances {

    private final SimulatedNamespace namespace;

    public Disturbances(SimulatedNamespace namespace) {
        this.namespace = namespace;
    }

    /** The server answers no client, as after {@code CLIENT PAUSE ALL}. It still answers its peers. */
    public Activity silence(String pod, int seconds) {
        InMemoryCluster servers = namespace.clusterOf(pod).servers;
        return during(
                pod,
                seconds,
                () -> servers.trouble(pod, ServerException.Kind.Unreachable, "no answer"),
                () -> servers.noTrouble(pod));
    }

    public Activity failSave(String pod, int seconds) {
        InMemoryCluster servers = namespace.clusterOf(pod).servers;
        return during(pod, seconds, () -> servers.failSave(pod), () -> servers.freeDisk(pod));
    }

    /**
     * Keeps the replica without a copy of its shard, as when its primary waits for {@code repl-diskless-sync-delay}.
     */
    public Activity delayCopy(String pod, int seconds) {
        InMemoryCluster servers = namespace.clusterOf(pod).servers;
        return during(pod, seconds, () -> servers.cutLink(pod, true), () -> servers.cutLink(pod, false));
    }

    /** Deletes the pod. Its server keeps running for the given seconds, as during a {@code preStop} hook. */
    public Activity terminate(String pod, int seconds) {
        Runnable begin = () -> Optional.of(pod).filter(namespace.pods::exists).ifPresent(namespace.pods::terminating);
        WatchedCluster cluster = namespace.clusterOf(pod);
        Runnable stop = () -> {
            if (namespace.pods.isTerminating(pod)) {
                cluster.disturb();
                cluster.changedByHand.add(pod);
                namespace.pods.scheduler().evict(pod);
            }
        };
        return during(pod, seconds, begin, stop)
                .then(() -> namespace.pods.exists(pod))
                .then(Activity.once(() -> cluster.changedByHand.remove(pod)));
    }

    /**
     * Simulates a person who blocks all maintenances for the given time. The operator acts only while it holds a
     * Kubernetes Lease as a lock, and the person takes that Lease, as the manual describes.
     */
    public Activity blockMaintenances(int seconds) {
        return Activity.once(() -> lease("alice")).then(Activity.pause(seconds)).then(Activity.once(() -> lease("")));
    }

    /**
     * Simulates a person who promotes the replica. The activity ends when the replica owns the slots, or at once if the
     * replica cannot take over.
     */
    public Activity failOver(String pod) {
        WatchedCluster cluster = namespace.clusterOf(pod);
        Activity ask = Activity.once(() -> {
            if (cluster.servers.inSync(pod) && !cluster.servers.failoverRunning() && !cluster.servers.cannotSave(pod)) {
                cluster.disturb();
                cluster.changedByHand.add(pod);
                cluster.servers.personFailsOver(pod);
            }
        });
        return ask.then(() -> !cluster.servers.failoverRunning())
                .then(Activity.once(() -> cluster.changedByHand.remove(pod)));
    }

    public Activity freezeOperator(int index, int seconds) {
        List<OperatorProcess> frozen = new ArrayList<>();
        return Activity.once(() -> {
                    frozen.add(namespace.operators.get(index));
                    frozen.get(0).freeze(true);
                })
                .then(Activity.pause(seconds))
                .then(Activity.once(() -> frozen.get(0).freeze(false)));
    }

    private void lease(String holder) {
        try {
            String version = namespace
                    .kubernetes
                    .lease(InMemoryKubernetes.NAMESPACE, NamespaceLease.NAME)
                    .map(LeaseState::version)
                    .orElse("");
            namespace.kubernetes.writeLease(
                    InMemoryKubernetes.NAMESPACE,
                    NamespaceLease.NAME,
                    new LeaseState(holder, Duration.ofHours(1), "", version));
        } catch (KubernetesException e) {
            throw new IllegalStateException(e);
        }
    }

    private Activity during(String pod, int seconds, Runnable begin, Runnable end) {
        return Activity.once(namespace.clusterOf(pod)::disturb)
                .then(Activity.once(begin))
                .then(Activity.pause(seconds))
                .then(Activity.once(end));
    }
}
