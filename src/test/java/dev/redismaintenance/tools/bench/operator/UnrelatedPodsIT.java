package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.Mode;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.operator.resource.ReportedStatus;
import dev.redismaintenance.operator.support.RedirectedClient;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.server.LocalServer;
import dev.redismaintenance.tools.bench.operator.Requests.Request;
import dev.redismaintenance.tools.bench.operator.UnrelatedPods.Change;
import dev.redismaintenance.tools.image.OperatorRun;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/**
 * Checks that the pods of other applications do not increase the packaged operator's requests or the bytes that it
 * reads. {@link ScaleBench} measures this on a larger scale.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UnrelatedPodsIT {
    private static final int NODES = 600;
    private static final int ELSEWHERE = 900;
    private static final int WITH_THE_SERVERS = 900;
    /**
     * How often the test changes unrelated pods while it waits for one batch during which the operator is idle. The
     * batches must last over a minute, because for a minute after a handover the operator keeps looking for clients
     * that still use the old primary.
     */
    private static final int BATCHES = 30;

    private static final Duration START = Duration.ofMinutes(3);
    private static final Pattern READS = Pattern.compile("cmdstat_(?:cluster|config)\\|\\w+:calls=(\\d+)");

    private final List<AutoCloseable> open = new ArrayList<>();
    private KubernetesCluster cluster;
    private UnrelatedNodes nodes;
    private UnrelatedPods pods;
    private OperatorRun run;
    private long bytesAlone;

    /** The operator's activity while unrelated pods changed. */
    private record Work(Map<String, Long> lists, long reconciliations, long serverRequests) {
        static final Work NONE = new Work(Map.of(), 0, 0);
    }

    @BeforeAll
    void maintainAloneAndThenStartBesideUnrelatedPods(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(
                ControlPlane.available() || Boolean.parseBoolean(System.getenv("REQUIRE_API_SERVER")),
                "make kube-binaries");
        cluster = KubernetesCluster.start(Optional.empty(), directory);
        open.add(cluster);
        try (OperatorRun alone = cluster.operator().start()) {
            alone.awaitReady(START);
            bytesAlone = bytesOfAMaintenance();
            alone.end();
        }
        nodes = UnrelatedNodes.create(cluster.client(), cluster.etcd(), NODES);
        pods = new UnrelatedPods(cluster.client(), cluster.etcd(), nodes.withWorkers());
        pods.growTo(ELSEWHERE);
        pods.add(KubernetesCluster.NAMESPACE, WITH_THE_SERVERS);
        run = cluster.operator().start();
        open.add(0, run);
        run.awaitReady(START);
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable one : open) {
            one.close();
        }
    }

    @Test
    void pods_and_nodes_are_listed_in_pages() throws Exception {
        List<Request> lists =
                cluster.operator().requests(run.begun(), Instant.now()).lists().all();
        for (String resource : List.of("pods", "nodes")) {
            List<Request> whole = lists.stream()
                    .filter(list -> list.resource().equals(resource))
                    .filter(list -> !list.hasParameter("labelSelector") && !list.hasParameter("fieldSelector"))
                    .toList();
            assertEquals(
                    List.of(),
                    whole.stream().filter(list -> !list.hasParameter("limit")).toList());
            // Unfiltered lists must be read in pages. The API server can ignore the parameter "limit", so only a
            // request with "continue" proves that it sent pages.
            assertTrue(
                    whole.isEmpty() || whole.stream().anyMatch(list -> list.hasParameter("continue")), whole::toString);
        }
        run.requireLive();
    }

    /**
     * The test allows twice the bytes of a maintenance without unrelated pods, because the number of reconciliations
     * varies. A single list of all pods in the servers' namespace would add 9 MB.
     */
    @Test
    void the_bytes_read_for_a_maintenance_do_not_grow_with_unrelated_pods() throws Exception {
        long beside = bytesOfAMaintenance();
        assertTrue(beside < 2 * bytesAlone, beside + " bytes beside unrelated pods, " + bytesAlone + " alone");
    }

    /**
     * A dead server cannot tell its node ID, so the operator asks the servers in other pods. That search must not read
     * the pods of other applications.
     */
    @Test
    void a_dead_replica_on_the_worker_does_not_make_the_operator_read_unrelated_pods() throws Exception {
        String replica = KubernetesCluster.NAMESPACE + "/cache-5";
        cluster.servers().awaitHealthy(START);
        cluster.kubelet().kill(replica);
        try {
            long before = cluster.listedBytes() + cluster.watchedBytes();
            cluster.enter();
            cluster.leave();
            long beside = cluster.listedBytes() + cluster.watchedBytes() - before;
            assertTrue(beside < 2 * bytesAlone, beside + " bytes beside unrelated pods, " + bytesAlone + " alone");
        } finally {
            cluster.kubelet().revive(replica);
            cluster.servers().awaitHealthy(START);
        }
    }

    /**
     * To name a client that still uses the old primary, the operator looks up the client's pod by its IP address in the
     * API server. That lookup must not read all pods.
     */
    @Test
    void naming_a_stale_client_does_not_make_the_operator_read_unrelated_pods() throws Exception {
        String address = LocalServer.freeAddress();
        cluster.servers().awaitHealthy(START);
        long before = cluster.listedBytes() + cluster.watchedBytes();
        try (RedirectedClient stale = new RedirectedClient(cluster.servers(), "cache-0", address, "Lettuce", false)) {
            cluster.enter();
            cluster.maintenances()
                    .await(
                            KubernetesCluster.MAINTENANCE,
                            "stale clients",
                            m -> ReportedStatus.is(m, ConditionType.StaleClients));
            assertTrue(stale.redirections() > 1);
        } finally {
            cluster.leave();
        }
        long beside = cluster.listedBytes() + cluster.watchedBytes() - before;
        assertTrue(beside < 2 * bytesAlone, beside + " bytes beside unrelated pods, " + bytesAlone + " alone");
    }

    /**
     * The operator refreshes a cluster report for as long as the report exists. A dead server and an unknown pod name
     * both make the operator look for further pods.
     */
    @Test
    void reports_do_not_make_the_operator_read_unrelated_pods() throws Exception {
        String replica = KubernetesCluster.NAMESPACE + "/cache-5";
        Map<String, String> reports = Map.of("report", "cache-0", "typo", "cahce-0");
        cluster.servers().awaitHealthy(START);
        long before = cluster.listedBytes() + cluster.watchedBytes();
        try {
            reports.forEach((name, pod) -> cluster.maintenances().on(name, pod, spec -> {
                spec.setMode(Mode.Off);
                spec.setReportCluster(true);
            }));
            cluster.maintenances().awaitStalled("typo", Reason.PodNotFound);
            cluster.maintenances().awaitReady("report", Reason.ClusterReported);
            cluster.kubelet().kill(replica);
            cluster.maintenances()
                    .await(
                            "report",
                            "the dead replica",
                            m -> m.getStatus().getCluster().members().stream().anyMatch(member -> !member.up()));
            long beside = cluster.listedBytes() + cluster.watchedBytes() - before;
            assertTrue(beside < bytesAlone, beside + " bytes for reports, " + bytesAlone + " for a maintenance alone");
        } finally {
            reports.keySet().forEach(cluster.maintenances()::delete);
            reports.keySet().forEach(cluster.maintenances()::awaitGone);
            cluster.kubelet().revive(replica);
            cluster.servers().awaitHealthy(START);
        }
    }

    /**
     * One batch of pod changes during which the operator is idle proves that it does not react to them. Other batches
     * can coincide with the operator's periodic checks, so the test repeats until one is quiet.
     */
    @Test
    void changes_of_unrelated_pods_cause_no_list_no_reconciliation_and_no_request_to_a_server() throws Exception {
        cluster.enter();
        try {
            List<Work> batches = new ArrayList<>();
            while (batches.size() < BATCHES && !batches.contains(Work.NONE)) {
                batches.add(workDuringChanges(batches.size()));
            }
            assertTrue(batches.contains(Work.NONE), batches::toString);
        } finally {
            cluster.leave();
        }
    }

    private long bytesOfAMaintenance() throws Exception {
        long watched = cluster.watchedBytes();
        return cluster.maintain().bytes() + cluster.watchedBytes() - watched;
    }

    /**
     * Changes unrelated pods, and returns what the operator did meanwhile. Each kind of change happens in another
     * namespace, in the servers' namespace, and in the servers' namespace on the worker in maintenance.
     */
    private Work workDuringChanges(int turn) throws Exception {
        Instant begin = Instant.now();
        long reconciliations = reconciliations();
        long serverRequests = serverRequests();
        int onTheWorker = 2 * nodes.withWorkers();
        for (Change change : Change.values()) {
            List.of(0, ELSEWHERE, onTheWorker).forEach(pod -> pods.change(pod, change, turn));
        }
        // The operator checks once a second whether something has changed, so a reaction needs this long to show.
        TimeUnit.SECONDS.sleep(2);
        return new Work(
                cluster.operator().requests(begin, Instant.now()).lists().counted(),
                reconciliations() - reconciliations,
                serverRequests() - serverRequests);
    }

    private long reconciliations() throws Exception {
        return new PrometheusText(run.get("/q/metrics").body()).sum("redis_maintenance_reconciliations_total");
    }

    /**
     * Counts how often the operator reads the whole cluster, by its requests to the one shard without a pod on the
     * worker in maintenance. The other shards are no use for this, because the operator polls them anyway.
     */
    private long serverRequests() {
        long calls = 0;
        for (String pod : List.of("cache-1", "cache-4")) {
            try (Jedis jedis = cluster.servers().jedis(pod)) {
                calls += READS.matcher(jedis.info("commandstats"))
                        .results()
                        .mapToLong(found -> Long.parseLong(found.group(1)))
                        .sum();
            }
        }
        return calls;
    }
}
