package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Cell.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import redis.clients.jedis.HostAndPort;

/**
 * Causes the failure of one server, the victim, and later brings that server back. The test runs with and without the
 * operator both use this class, so their failures are the same.
 */
final class Outage {
    /**
     * Replication is asynchronous, so a failing primary can lose the writes that it acknowledged in this last period.
     */
    static final Duration REPLICATION_LAG = Duration.ofSeconds(1);
    /**
     * How long a primary keeps accepting writes after it was cut off or has restarted, before it notices that it is
     * isolated or was replaced. These writes can be lost.
     */
    static final Duration UNAWARE =
            ClusterUnderTraffic.NODE_TIMEOUT.multipliedBy(2).plusSeconds(1);

    private static final Duration BEHIND = Duration.ofMillis(500);

    private final ClusterUnderTraffic trial;
    private final Failure failure;
    private final String victim;
    private final String pod;
    private final String nodeId;
    private final String runId;
    private final HostAndPort address;
    private final Path directory;
    private final List<String> cutFrom;
    private Optional<Partition> partition = Optional.empty();
    private Instant began = Instant.MIN;
    private Instant ended = Instant.MIN;

    /** Reads all facts about the victim in advance, so that {@link #begin} takes little time. */
    Outage(ClusterUnderTraffic trial, Failure failure, String victim) {
        this.trial = trial;
        this.failure = failure;
        this.victim = victim;
        this.pod = trial.cluster.namespace() + "/" + victim;
        this.nodeId = trial.nodeId(victim);
        this.runId = trial.info(victim, "run_id");
        this.address = trial.cluster.address(victim);
        this.directory = Path.of(trial.cluster.settings(victim, "dir").get("dir"));
        this.cutFrom = (failure == Failure.REPLICAS_BEHIND ? trial.replicasOf(victim) : trial.podsExcept(victim))
                .stream().map(trial.cluster::ip).toList();
    }

    /**
     * Makes the victim fail.
     *
     * @param sendsKeys whether the victim is the server that runs {@code MIGRATE}
     */
    void begin(boolean sendsKeys) {
        began = Instant.now();
        switch (failure) {
            case FROZEN -> trial.kubelet.freeze(pod);
            case BACK_WITH_DATA, BACK_EMPTY -> kill();
            case CUT_OFF ->
                partition = Optional.of(
                        Partition.of(address.getHost(), cutFrom, sendsKeys ? cutFrom : List.of(address.getHost())));
            case RESTARTED -> {
                kill();
                trial.kubelet.revive(pod);
            }
            case REPLICAS_BEHIND -> {
                partition = Optional.of(Partition.ofStream(address.getHost(), cutFrom));
                awaitTime(Instant.now().plus(BEHIND));
                kill();
            }
            case NEAR_MEMORY_LIMIT, HEAVY_WRITES ->
                throw new IllegalArgumentException(failure + " is no failure of a server");
        }
        trial.note(victim + " fails: " + Cell.word(failure));
    }

    /** Kills the server's forks too, as the end of a container does. */
    private void kill() {
        List<ProcessHandle> forks = trial.kubelet.pid(pod).flatMap(ProcessHandle::of).stream()
                .flatMap(ProcessHandle::children)
                .toList();
        trial.kubelet.kill(pod);
        forks.forEach(ProcessHandle::destroyForcibly);
    }

    /** Waits until the failure has taken effect, and returns whether the cluster still serves all slots. */
    boolean survived() {
        if (failure == Failure.RESTARTED) {
            awaitRestart();
            awaitTime(began.plus(UNAWARE));
            return trial.serves(trial.presentPods(), ClusterUnderTraffic.FAILOVER);
        }
        List<String> others = trial.podsExcept(victim);
        trial.await("the failure is noticed", () -> others.stream().anyMatch(other -> trial.suspects(other, nodeId)));
        awaitTime(began.plus(UNAWARE));
        return trial.serves(others, ClusterUnderTraffic.FAILOVER);
    }

    void end() {
        ended = Instant.now();
        trial.note(victim + " returns");
        partition.ifPresent(Partition::close);
        if (failure == Failure.BACK_EMPTY) {
            deleteData();
        }
        if (failure == Failure.FROZEN) {
            trial.kubelet.thaw(pod);
        } else if (failure != Failure.CUT_OFF) {
            trial.kubelet.revive(pod);
            awaitRestart();
        }
    }

    private void awaitRestart() {
        trial.await(
                victim + " has restarted", () -> !trial.info(victim, "run_id").equals(runId));
    }

    /**
     * Deletes the victim's files except nodes.conf. Without that file, the server would get a new node ID, and a person
     * would always have to join it to the cluster again.
     */
    private void deleteData() {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(f -> Files.isRegularFile(f) && !f.endsWith("nodes.conf"))
                    .toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns whether a failover of the victim could lose this write even without a maintenance. That holds for writes
     * that the victim acknowledged around its failure or just after its return.
     */
    boolean atRisk(WriteJournal.Write write) {
        Instant time = write.acknowledged();
        boolean atFailure = time.isAfter(began.minus(REPLICATION_LAG)) && time.isBefore(began.plus(UNAWARE));
        boolean atReturn = time.isAfter(ended) && time.isBefore(ended.plus(UNAWARE));
        return write.server().equals(address) && (atFailure || atReturn);
    }

    static void awaitTime(Instant time) {
        Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .until(() -> Instant.now().isAfter(time));
    }
}
