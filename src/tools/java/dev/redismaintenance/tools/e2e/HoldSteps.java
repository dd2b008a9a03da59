package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What each {@link HoldCase} does. A step throws if the operator holds a pod that could go, lets a pod go that must
 * stay, or gives the wrong advice.
 */
record HoldSteps(HoldCluster cluster, MaintenanceHistory history) {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String CURED = "{name: CURED, value: 'yes'}";
    private static final int SMALL = 10;

    /**
     * A primary and its replica crash, and a rolling update brings the fix. The update reaches a healthy primary before
     * the crashed one, so the operator must let that healthy primary restart although the cluster is down.
     */
    void cure() {
        cluster.create(0, SMALL);
        cluster.protect();
        cluster.crash(cluster.pod(4), cluster.pod(1));
        awaitText(cluster.pod(0), "cluster info", "cluster_state:fail");
        cluster.with("ENV", CURED).apply(cluster.name, 6);
        finishUpdate();
    }

    /**
     * An update switches the pods to a renamed password Secret, and the old Secret is deleted. The operator must still
     * hand over. It is switched on only after the deletion, so that it cannot have cached the old Secret.
     */
    void renamedSecret() {
        List.of("login-1", "login-2").forEach(secret -> cluster.secret(secret, "same"));
        cluster.withPasswordFrom("login-1").create(0, SMALL);
        cluster.partition(6);
        cluster.withPasswordFrom("login-2").apply(cluster.name, 6);
        Kube.in("delete", "secret", "login-1");
        cluster.protect();
        cluster.partition(0);
        finishUpdate();
        requireSeen("HandingOver");
    }

    void crashedReplica() {
        cluster.with("OPTIONS", "--maxmemory 48mb --repl-backlog-size 1mb").create(3, 330_000);
        cluster.protect();
        cluster.crash(cluster.pod(2));
        awaitText(cluster.pod(5), "cluster nodes", "slave,fail");
        cluster.with("ENV", CURED).apply(cluster.name, 6);
        String message =
                await(entry -> entry.reason().equals("InsufficientCapacity")).message();
        require(
                message.contains("kubectl delete pod " + cluster.pod(2))
                        && message.contains("Do not delete pod " + cluster.pod(5)),
                message);
        Kube.in("delete", "pod", cluster.pod(2));
        finishUpdate();
    }

    void twoSets() {
        List<String> sets = List.of(cluster.name + "-a", cluster.name + "-b");
        sets.forEach(set -> cluster.apply(set, 3));
        List<Pod> pods = cluster.awaitPods(6);
        cluster.form(pods.subList(0, 3), pods.subList(3, 6), SMALL);
        cluster.protect();
        sets.forEach(set -> cluster.with("ENV", "{name: DELAY, value: '20'}").apply(set, 3));
        sets.forEach(cluster::awaitUpdate);
        finish();
        requireSeen("HandingOver");
        requireNever("MovingSlots");
    }

    void ordinals() {
        cluster.with("FIRST", "1").create(0, SMALL);
        cluster.protect();
        cluster.partition(5);
        cluster.with("ENV", CURED).apply(cluster.name, 6);
        finishUpdate();
        Kube.apply(
                "{apiVersion: redis-maintenance.dev/v1alpha1, kind: NodeMaintenance, metadata: {name: by-hand}, spec: {podName: "
                        + cluster.pod(1) + ", dryRun: true}}");
        await(entry -> entry.reason().equals("Planned"));
        Kube.in("delete", Installation.DEFINITION, "by-hand");
    }

    void aclUser() {
        cluster.secret("operator-login", "of-the-user");
        cluster.logInAs("admin");
        cluster.with("ENV", HoldCluster.passwordVariable("operator-login") + ", {name: VALKEY_USER, value: admin}")
                .with(
                        "OPTIONS",
                        "--requirepass other --masterauth other --user admin on \">$VALKEYCLI_AUTH\" '~*' '&*' +@all")
                .create(0, SMALL);
        cluster.protect();
        evict(cluster.pod(0));
        finish();
        requireSeen("HandingOver");
    }

    /** Imitates a tool such as Reloader, which restarts the pods as soon as their Secret has changed. */
    void rotation() {
        cluster.secret("rotated", "old");
        cluster.withPasswordFrom("rotated").create(0, SMALL);
        cluster.protect();
        awaitText(cluster.pod(0), "info errorstats", "errorstat_NOAUTH");
        cluster.requireWhole();
        cluster.secret("rotated", "new");
        Kube.in("rollout", "restart", "statefulset/" + cluster.name);
        Advice.follow(await(entry -> entry.message().contains("Clients can still use the old one"))
                .message());
        finishUpdate();
        requireNever("AuthenticationFailed");
    }

    /**
     * Imitates a scale-up job that runs during a rolling update: it adds two nodes, and gives one of them some slots.
     * These slots come from a shard that the operator has failed over and not yet restored.
     */
    void scaleUp() {
        cluster.create(3, SMALL);
        cluster.protect();
        String entry = cluster.servers().pods().get(0).getStatus().getPodIP();
        String source = cluster.cli(cluster.pod(2), "cluster myid");
        cluster.with("ENV", CURED).apply(cluster.name, 8);
        for (String pod : List.of(cluster.pod(6), cluster.pod(7))) {
            retry("joining " + pod, () -> cluster.cli(pod, "cluster meet " + entry + " 6379"));
        }
        await(one -> one.reason().equals("WaitingForUpdate"));
        cluster.minReadySeconds(600);
        String target = cluster.cli(cluster.pod(6), "cluster myid");
        retry(
                "the rebalance",
                () -> cluster.cli(
                        cluster.pod(6),
                        "--cluster reshard 127.0.0.1:6379 --cluster-slots 20 --cluster-yes --cluster-to " + target
                                + " --cluster-from " + source));
        cluster.minReadySeconds(0);
        cluster.awaitPods(8);
        finishUpdate();
        requireNever("MovingReplicaDuty");
        requireNever("CannotRestore");
    }

    /**
     * Updates only one pod, the canary, to a newer Valkey, and promotes it by hand. Its replica has the old version,
     * and cannot load the canary's data after a restart. The operator must name that cause.
     */
    void canary() {
        String canary = cluster.pod(5);
        cluster.with("IMAGE", "valkey/valkey:8.1").create(3, SMALL);
        cluster.protect();
        cluster.partition(5);
        cluster.with("IMAGE", "valkey/valkey:9.1").apply(cluster.name, 6);
        finishUpdate();
        require(!cluster.isPrimary(canary), "the canary is a primary");
        cluster.cli(canary, "cluster failover");
        awaitText(canary, "role", "master");
        cluster.cli(canary, "hsetex a ex 3600 fields 1 field value");
        evict(cluster.pod(2));
        await(entry -> entry.message().contains(cluster.pod(2) + " runs valkey 8.1")
                && entry.message().contains("hash fields expire"));
        cluster.partition(0);
        Kube.in("delete", "pod", cluster.pod(2));
        finishUpdate();
    }

    void deletedSet() {
        cluster.create(0, SMALL);
        cluster.protect();
        awaitProtection(cluster.pod(0));
        Eviction.REAL.refusal(cluster.pod(0));
        requireSeen("WaitingForRelease");
        Kube.in("delete", "statefulset", cluster.name);
        awaitNoMaintenance();
    }

    /**
     * Imitates a tool that retries a drain with a timeout of ten seconds. Each attempt ends before the spare node that
     * is to replace the primary has copied the data. The operator must keep one maintenance across all attempts.
     */
    void shortAttempts() {
        cluster.with("OPTIONS", "--repl-diskless-sync-delay 25").apply(cluster.name, 4);
        List<Pod> pods = cluster.awaitPods(4);
        Map<String, List<Pod>> byWorker =
                pods.stream().collect(Collectors.groupingBy(pod -> pod.getSpec().getNodeName()));
        List<Pod> primaries = byWorker.values().stream()
                .sorted(Comparator.comparingInt(List::size))
                .map(there -> there.get(0))
                .toList();
        Pod spare = pods.stream()
                .filter(pod -> !primaries.contains(pod))
                .findFirst()
                .orElseThrow();
        cluster.formWithSpare(primaries, spare);
        cluster.protect();
        awaitProtection(primaries.get(0).getMetadata().getName());
        String worker = primaries.get(0).getSpec().getNodeName();
        AtomicInteger attempts = new AtomicInteger();
        retry("the drain", () -> {
            attempts.incrementAndGet();
            try {
                Kube.typed("drain", worker, "--pod-selector=app=" + cluster.name, "--timeout=10s", "--grace-period=1");
            } finally {
                Kube.typed("uncordon", worker);
                LockSupport.parkNanos(Duration.ofSeconds(5).toNanos());
            }
        });
        finish();
        long maintenances = history.of(cluster.name)
                .map(MaintenanceHistory.Entry::uid)
                .distinct()
                .count();
        require(
                attempts.get() > 1 && maintenances == 1,
                attempts + " attempts have started " + maintenances + " maintenances");
    }

    void evict(String pod) {
        awaitProtection(pod);
        Polling.untilNothing("the eviction of " + pod, TIMEOUT, () -> Eviction.REAL.refusal(pod));
    }

    private static void awaitProtection(String pod) {
        Polling.untilNothing(
                "the protection of " + pod,
                TIMEOUT,
                () -> Eviction.PROBE.refusal(pod).isPresent() ? Optional.empty() : Optional.of("not held"));
    }

    void finishUpdate() {
        cluster.awaitUpdate(cluster.name);
        finish();
    }

    void finish() {
        awaitNoMaintenance();
        cluster.requireWhole();
    }

    void awaitNoMaintenance() {
        Polling.untilNothing("the end of all maintenances", TIMEOUT, () -> history.remaining(cluster.name));
    }

    MaintenanceHistory.Entry await(Predicate<MaintenanceHistory.Entry> wanted) {
        Polling.untilNothing(
                "the expected status",
                TIMEOUT,
                () -> history.of(cluster.name).anyMatch(wanted) ? Optional.empty() : Optional.of("not yet"));
        return history.of(cluster.name).filter(wanted).findFirst().orElseThrow();
    }

    private void awaitText(String pod, String command, String text) {
        Polling.untilNothing(
                text + " on " + pod,
                TIMEOUT,
                () -> Optional.of(cluster.cli(pod, command)).filter(answer -> !answer.contains(text)));
    }

    private static void retry(String what, Runnable attempt) {
        Polling.untilNothing(what, TIMEOUT, () -> {
            try {
                attempt.run();
                return Optional.empty();
            } catch (IllegalStateException e) {
                return Optional.of(e.getMessage());
            }
        });
    }

    private void requireSeen(String reason) {
        await(entry -> entry.reason().equals(reason));
    }

    void requireNever(String reason) {
        require(
                history.of(cluster.name).noneMatch(entry -> entry.reason().equals(reason)),
                "a maintenance had the reason " + reason);
    }
}
