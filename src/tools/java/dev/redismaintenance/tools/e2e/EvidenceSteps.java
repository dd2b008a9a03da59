package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Optional;
import redis.clients.jedis.Jedis;

/**
 * End-to-end cases in which the operator cannot prove that a pod is safe to stop, for example because its server does
 * not answer. The operator must keep refusing the eviction.
 */
final class EvidenceSteps {
    /**
     * How long the test requires evictions to be refused. A faulty operator allows the eviction after about five
     * seconds, or after up to 15 seconds on two busy cores (measured).
     */
    private static final Duration HOLD = Duration.ofSeconds(25);

    private static final String EXPORTER =
            "- { name: exporter, image: 'localhost/pause:1', imagePullPolicy: IfNotPresent,"
                    + " command: [sh, -c, 'trap exit TERM; httpd -f -p 9121 -h /tmp & wait'],"
                    + " readinessProbe: { tcpSocket: { port: 9121 } } }";

    private final ReleaseRun run;
    private final ReleaseCluster cluster;

    EvidenceSteps(ReleaseRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    /**
     * A primary stops answering, and {@code CLUSTER NODES} lists it under a Service's address instead of its pod's. The
     * operator thus cannot learn the pod's role from any server, and must refuse the eviction.
     */
    void silentPrimary() {
        cluster.create();
        Kube.apply("""
                apiVersion: v1
                kind: Service
                metadata: { name: %s, labels: { app: %s } }
                spec:
                  publishNotReadyAddresses: true
                  selector: { statefulset.kubernetes.io/pod-name: %1$s }
                  ports: [{ name: client, port: 6379 }, { name: bus, port: 16379 }]
                """.formatted(cluster.primary(), cluster.name));
        String address = Kube.in("get", "service", cluster.primary(), "-o", "jsonpath={.spec.clusterIP}");
        Polling.untilNothing("the Service of the primary", ReleaseRun.TIMEOUT, () -> {
            cluster.shell(cluster.replica(), "timeout 2 valkey-cli -h " + address + " ping");
            return Optional.empty();
        });
        cluster.ask(cluster.primary(), server -> server.configSet("cluster-announce-ip", address));
        cluster.awaitInfo(cluster.replica(), "master_host:" + address);
        cluster.awaitHealthy();
        cluster.protect();
        String worker = cluster.workerOf(cluster.primary());
        Kube.typed("cordon", worker);
        cluster.ask(
                cluster.primary(),
                server -> server.clientPause(HOLD.plusSeconds(8).toMillis()));
        run.requireHeld(cluster.primary(), HOLD, "it is a primary that does not answer");
        finishDrain(worker);
    }

    /**
     * The operator must refuse to evict a replica whose primary cannot write to its data directory. The replica would
     * return with a new address, and the primary would exit when it fails to store that in {@code nodes.conf}.
     */
    void failedSave() {
        cluster.create();
        cluster.protect();
        cluster.ask(cluster.primary(), server -> server.configSet("save", "3600 1"));
        cluster.shell(cluster.primary(), "chmod 555 /data/server");
        cluster.ask(cluster.primary(), Jedis::bgsave);
        cluster.awaitInfo(cluster.primary(), "rdb_last_bgsave_status:err");
        run.requireHeld(cluster.replica(), HOLD, "its primary cannot save");
        cluster.shell(cluster.primary(), "chmod 755 /data/server");
        // The server retries the failed save by itself, and refuses a plain BGSAVE meanwhile, hence SCHEDULE.
        cluster.shell(cluster.primary(), "valkey-cli bgsave schedule");
        cluster.awaitInfo(cluster.primary(), "rdb_last_bgsave_status:ok");
        run.evictAndFinish(cluster.replica());
    }

    /**
     * The operator must refuse to evict a replica whose primary is terminating. The test promotes the replica before it
     * lets the primary stop, because the primary would otherwise restart empty and still be the primary.
     */
    void terminatingPrimary() {
        cluster.create();
        cluster.protect();
        cluster.shell(cluster.primary(), "touch /faults/slow-stop");
        // The label lets the pod go without a handover, so it terminates as a primary.
        Kube.in("label", "pod", cluster.primary(), "redis-maintenance.dev/drainable=true");
        Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", cluster.primary(), "--wait=false");
        Kube.in("label", "pod", cluster.primary(), "redis-maintenance.dev/drainable-");
        try {
            run.requireHeld(cluster.replica(), HOLD, "its primary is terminating");
            if (!cluster.isPrimary(cluster.replica())) {
                cluster.promote(cluster.replica());
            }
            run.requireHeld(cluster.replica(), Duration.ofSeconds(5), "its only replica is terminating");
        } finally {
            cluster.shell(cluster.primary(), "(sleep 1; rm /faults/slow-stop) >/dev/null 2>&1 &");
        }
        run.evictAndFinish(cluster.replica());
    }

    void wrongPort() {
        createWithWrongPort();
        requireHeldAndCorrectPort();
        run.evictAndFinish(cluster.primary());
    }

    /**
     * The operator is configured with the wrong port for the servers, and must still hold a primary during a drain.
     * Unlike for a single eviction, it first has to find out which pods on the worker run Redis.
     */
    void wrongPortInDrain() {
        createWithWrongPort();
        String worker = cluster.workerOf(cluster.primary());
        Kube.typed("cordon", worker);
        requireHeldAndCorrectPort();
        finishDrain(worker);
    }

    /** Sets the wrong port before the cluster is protected, so that the operator has never reached the servers. */
    private void createWithWrongPort() {
        cluster.with("SIDECAR", EXPORTER).create();
        cluster.annotate("redis-maintenance.dev/connection={port: 9121}");
        cluster.protect();
    }

    private void requireHeldAndCorrectPort() {
        run.requireHeld(cluster.primary(), HOLD, "it is a primary whose connection names the port of a web server");
        cluster.annotate("redis-maintenance.dev/connection-");
    }

    void lastCopy() {
        cluster.with("APPEND_ONLY", "yes")
                .with("STORAGE_CLASS", "storageClassName: local, ")
                .create();
        cluster.protect();
        Maintenance maintenance = new Maintenance(run.client(), "service", cluster.workerOf(cluster.primary()));
        maintenance.apply(Optional.empty());
        maintenance.awaitReady();
        Drain.untilFinished(maintenance.node(), ReleaseRun.TIMEOUT, "--pod-selector=app=" + cluster.name);
        awaitReady(maintenance, "True ");
        cluster.shell(cluster.replica(), "touch /faults/crash; (sleep 1; valkey-cli shutdown now) >/dev/null 2>&1 &");
        awaitReady(maintenance, "False LastCopy");
        Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", cluster.replica());
        awaitReady(maintenance, "True ");
        maintenance.end();
        run.finish();
    }

    private void finishDrain(String worker) {
        Drain.untilFinished(worker, ReleaseRun.TIMEOUT, "--pod-selector=app=" + cluster.name);
        Kube.typed("uncordon", worker);
        run.finish();
    }

    private static void awaitReady(Maintenance maintenance, String wanted) {
        String path = "jsonpath={range .status.conditions[?(@.type=='Ready')]}{.status} {.reason}: {.message}{end}";
        Polling.untilNothing(
                "the worker's Ready=" + wanted.strip(),
                Duration.ofMinutes(1),
                () -> Optional.of(Kube.in("get", Installation.DEFINITION, maintenance.name(), "-o", path))
                        .filter(ready -> !ready.startsWith(wanted)));
    }
}
