package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Cell.Moment;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.SafeEncoder;

/**
 * Detects a running full copy or slot migration from the servers' replies, and slows it down so that the test can cause
 * a failure meanwhile.
 */
final class TransferControl {
    /** With this delay for each key, the full copy of one shard takes about five seconds. */
    private static final String MICROSECONDS_PER_KEY = "4000";
    /** In a migration key by key, the test causes the failure after this many slots have moved. */
    private static final int MOVED = 300;

    private static final Set<String> ENDED_JOB = Set.of("success", "failed", "cancelled");

    private final ClusterUnderTraffic trial;

    TransferControl(ClusterUnderTraffic trial) {
        this.trial = trial;
    }

    void slowCopies() {
        // By default, a server that loads from a socket answers clients only after every 2 MB. The whole slowed copy is
        // smaller than 2 MB.
        Map<String, String> slow =
                Map.of("rdb-key-save-delay", MICROSECONDS_PER_KEY, "loading-process-events-interval-bytes", "1024");
        trial.presentPods().forEach(pod -> trial.ask(pod, jedis -> jedis.configSet(slow)));
    }

    /** Removes the delay for later copies. A forked child that is already sending a copy keeps the delay. */
    void normalCopies() {
        trial.presentPods().forEach(pod -> trial.ask(pod, jedis -> jedis.configSet("rdb-key-save-delay", "0")));
    }

    void awaitCopyToSpare() {
        awaitPod("a copy to the spare", trial.podsOf(ClusterUnderTraffic.SOURCE_SHARD), this::sendsToSpare);
    }

    private boolean sendsToSpare(String pod) {
        String spare = "ip=" + trial.cluster.ip(trial.spare()) + ",";
        String info = trial.ask(pod, Jedis::info);
        return info.contains("rdb_bgsave_in_progress:1")
                && info.lines().anyMatch(line -> line.contains(spare) && !line.contains("online"));
    }

    /**
     * Waits until a slot migration from or to the pod in maintenance is under way, and returns the primary at the other
     * end.
     */
    String awaitMigration(int slotsOfSourceBefore) {
        Moment method = trial.setup.slotMethod();
        if (method == Moment.KEY_BY_KEY) {
            trial.await(
                    "slots have moved",
                    () -> Math.abs(trial.slots(ClusterUnderTraffic.SOURCE) - slotsOfSourceBefore) >= MOVED);
        } else {
            trial.await(
                    "a fork for a migration",
                    () -> primaries().stream().anyMatch(pod -> migrates(pod) && hasFork(pod)));
        }
        return awaitPod(
                "a migration",
                primaries().stream()
                        .filter(pod -> !pod.equals(ClusterUnderTraffic.SOURCE))
                        .toList(),
                this::migrates);
    }

    private List<String> primaries() {
        return trial.cluster.pods().subList(0, trial.setup.primaries());
    }

    private boolean hasFork(String pod) {
        return trial.kubelet.pid(trial.cluster.namespace() + "/" + pod).flatMap(ProcessHandle::of).stream()
                .anyMatch(server -> server.children().findAny().isPresent());
    }

    boolean migrates(String pod) {
        return switch (trial.setup.slotMethod()) {
            case ATOMIC_REDIS -> !trial.ask(pod, Jedis::clusterInfo).contains("cluster_slot_migration_active_tasks:0");
            case ATOMIC_VALKEY -> {
                Object jobs = trial.ask(pod, jedis -> jedis.sendCommand(Protocol.Command.CLUSTER, "GETSLOTMIGRATIONS"));
                yield ((List<?>) SafeEncoder.encodeObject(jobs))
                        .stream()
                                .map(job -> (List<?>) job)
                                .anyMatch(
                                        job -> !ENDED_JOB.contains(String.valueOf(job.get(job.indexOf("state") + 1))));
            }
            default -> !trial.openSlots(pod).isEmpty();
        };
    }

    private String awaitPod(String what, List<String> pods, Predicate<String> wanted) {
        AtomicReference<Optional<String>> found = new AtomicReference<>();
        trial.await(what, () -> {
            found.set(pods.stream().filter(wanted).findFirst());
            return found.get().isPresent();
        });
        return found.get().orElseThrow();
    }
}
