package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.tools.bench.operator.WorkerMaintenance.Cost;
import dev.redismaintenance.tools.image.OperatorRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The small version of {@link WorkerBench}: it counts the packaged operator's requests to the API server. */
class WorkerRequestsIT {
    /**
     * Only 2 of the 24 servers run on the worker in maintenance, the same share as in the benchmark. The test limits
     * the requests per pod on that worker, so more pods there would hide requests that grow with the cluster.
     */
    private static final WorkerLayout LARGER = new WorkerLayout(1, 24, 2);

    @Test
    void the_requests_for_a_maintained_pod_do_not_grow_with_its_cluster(@TempDir Path directory) throws Exception {
        Assumptions.assumeTrue(
                ControlPlane.available() || Boolean.parseBoolean(System.getenv("REQUIRE_API_SERVER")),
                "make kube-binaries");
        Cost small = maintain(WorkerLayout.SMALL, directory.resolve("small"));
        Cost larger = maintain(LARGER, directory.resolve("larger"));
        assertTrue(small.requestsPerPod() > 0, "the audit log has no request of the operator");
        assertTrue(
                larger.requestsPerPod() <= WorkerFindings.REQUESTS_RATIO * small.requestsPerPod(),
                () -> describe(small) + "\n" + describe(larger));
    }

    private static Cost maintain(WorkerLayout layout, Path directory) throws IOException, InterruptedException {
        try (WorkerMaintenance maintenance = new WorkerMaintenance(layout, Optional.empty(), directory);
                OperatorRun run = maintenance.operator().start()) {
            return maintenance.inAndBack(run, Duration.ofMinutes(3));
        }
    }

    private static String describe(Cost cost) {
        return cost.layout().description() + ": " + cost.requestsPerPod() + " requests per pod, of "
                + cost.requests().counted();
    }
}
