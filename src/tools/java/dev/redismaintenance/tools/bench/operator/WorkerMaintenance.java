package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.image.OperatorRun;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs a manual maintenance of a worker from its start to its end, on a separate control plane, and counts the
 * operator's requests and connections.
 */
final class WorkerMaintenance implements AutoCloseable {
    private static final String NAME = "reboot";
    private static final Duration POLL = Duration.ofMillis(100);

    private final ControlPlane api;
    private final KubernetesClient client;
    private final TestKubelet kubelet;
    private final WorkerServers servers;
    private final OperatorUnderTest operator;
    private final Maintenances maintenances;

    /**
     * The cost of one maintenance.
     *
     * @param requests the operator's requests to the API server, of all kinds
     * @param connections the number of connections that the operator opened to the servers
     */
    record Cost(WorkerLayout layout, double secondsIn, double secondsBack, Requests requests, long connections) {
        double requestsPerPod() {
            return (double) requests.all().size() / layout.maintainedPods();
        }
    }

    /** {@code image} and {@code directory} are passed on to {@link OperatorUnderTest}. */
    WorkerMaintenance(WorkerLayout layout, Optional<Path> image, Path directory) throws IOException {
        api = ControlPlane.startAudited();
        client = api.client();
        Ground.install(client);
        kubelet = TestKubelet.on(client).nodes(WorkerLayout.WORKERS).start();
        maintenances = new Maintenances(client, WorkerServers.NAMESPACE);
        try {
            servers = WorkerServers.create(client, kubelet, layout);
            operator = new OperatorUnderTest(api, client, "{ " + KubernetesCluster.VALUES + " }", image, directory);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    OperatorUnderTest operator() {
        return operator;
    }

    String apiDescription() {
        return api.description();
    }

    /**
     * Starts and ends the maintenance, and returns its cost. Fails if the worker still has a primary at {@code Ready},
     * or if the placement differs afterwards.
     *
     * @param bound the time limit for each of three phases: the start of the operator, the start of the maintenance,
     *     and the end of the maintenance
     */
    Cost inAndBack(OperatorRun run, Duration bound) throws IOException, InterruptedException {
        run.awaitReady(bound);
        WorkerLayout layout = servers.layout();
        List<Placement> before = servers.placements();
        long connectionsBefore = servers.connections();

        Instant begin = Instant.now();
        maintenances.on(NAME, null, spec -> spec.setNodeName(WorkerLayout.WORKER));
        Instant ready = await(
                run, bound, seen -> seen.filter(WorkerMaintenance::isReady).isPresent());
        List<String> primaries = servers.primariesOnTheWorker();
        if (!primaries.isEmpty()) {
            throw new IllegalStateException(
                    "the maintenance is ready, but these pods on the worker are primaries: " + primaries);
        }
        Instant deleted = Instant.now();
        maintenances.delete(NAME);
        Instant end = await(run, bound, Optional::isEmpty);

        long ownConnections = (long) layout.clusters() * layout.servers() + layout.maintainedPods();
        long connections = servers.connections() - connectionsBefore - ownConnections;
        List<Placement> after = servers.placements();
        if (!after.equals(before)) {
            throw new IllegalStateException("the placement was not restored: " + before + " became " + after);
        }
        run.requireLive();
        return new Cost(
                layout, seconds(begin, ready), seconds(deleted, end), operator.requests(begin, end), connections);
    }

    private static boolean isReady(NodeMaintenance maintenance) {
        return maintenance.getStatus() != null
                && Maintenances.has(maintenance, ConditionType.Ready, ConditionStatus.True, Reason.InMaintenance);
    }

    /**
     * Waits until the maintenance reaches a state. The wait ends early if the operator's process dies, as when the
     * kernel kills the process at its memory limit.
     */
    private Instant await(OperatorRun run, Duration bound, Predicate<Optional<NodeMaintenance>> done)
            throws IOException {
        try {
            Awaitility.await()
                    .pollInSameThread()
                    .dontCatchUncaughtExceptions()
                    .pollInterval(POLL)
                    .atMost(bound)
                    .until(() -> done.test(maintenances.get(NAME)) || hasEnded(run));
        } catch (ConditionTimeoutException e) {
            throw new IllegalStateException(
                    "the maintenance does not finish: " + maintenances.get(NAME).map(NodeMaintenance::getStatus) + "\n"
                            + run.log(),
                    e);
        }
        if (hasEnded(run)) {
            throw new IllegalStateException("the operator has ended, perhaps at its memory limit:\n" + run.log());
        }
        return Instant.now();
    }

    private static boolean hasEnded(OperatorRun run) {
        return ProcessHandle.of(run.pid()).isEmpty();
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toNanos() / 1e9;
    }

    @Override
    public void close() {
        try (api;
                client) {
            kubelet.close();
        }
    }
}
