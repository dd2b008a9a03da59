package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.ProtectedClusterStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * End-to-end cases in which the operator reports a problem, and the test does only what the operator's message
 * recommends. A case fails unless that solves the problem.
 */
record AdviceSteps(HoldSteps steps) {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String CACHE = "--maxmemory-policy allkeys-lru --repl-backlog-size 1mb --maxmemory ";

    /** The size of a value in bytes, chosen so that each of the three shards has 33 MB. */
    private static final int LARGE = 330_000;

    private static final int SMALL = 10;

    private HoldCluster cluster() {
        return steps.cluster();
    }

    private String held(String words) {
        return steps.await(entry -> entry.message().contains(words)).message();
    }

    void firstPassword() {
        cluster().create(0, SMALL);
        cluster().protect();
        cluster().secret("first", "it's $new");
        cluster()
                .withPasswordFrom("first")
                .with("OPTIONS", "--requirepass \"$VALKEYCLI_AUTH\" --masterauth \"$VALKEYCLI_AUTH\"")
                .apply(cluster().name, 6);
        Advice.follow(held("so give it to your clients first"));
        steps.finishUpdate();
    }

    void lowerLimit() {
        cluster().with("OPTIONS", CACHE + "48mb").create(0, LARGE);
        cluster().protect();
        cluster().with("OPTIONS", CACHE + "30mb").apply(cluster().name, 6);
        Advice.follow(held("To keep that limit"));
        cluster().awaitUpdate(cluster().name);
        steps.awaitNoMaintenance();
        steps.requireNever("MovingSlots");
    }

    void newAuthority() {
        cluster().withTls().create(0, SMALL);
        cluster().protect();
        verdict("Drainable", "AllWorkersDrainable");
        Advice.follow(replaceAuthority());
        steps.finishUpdate();
    }

    /**
     * The servers get a new certificate authority, and demand client certificates. The command that the operator
     * recommends cannot connect to them, so the test follows the message's alternative: trust both authorities, and
     * delete the updated pod.
     */
    void mutualTls() {
        cluster().withMutualTls().create(0, SMALL);
        cluster().protect();
        verdict("Drainable", "AllWorkersDrainable");
        Map<String, String> old = cluster().certificates();
        String message = replaceAuthority();
        Map<String, String> wanted = cluster().certificates();
        Polling.require(
                message.contains(
                        "beside both authorities, delete pod " + cluster().pod(5)),
                "the message names other steps: " + message);
        cluster().certificates(withAuthorityOf(wanted, old));
        Kube.in("delete", "pod", cluster().pod(5));
        steps.finishUpdate();
        cluster().certificates(withAuthorityOf(old, wanted));
        Kube.in("rollout", "restart", "statefulset/" + cluster().name);
        steps.finishUpdate();
    }

    private static Map<String, String> withAuthorityOf(Map<String, String> other, Map<String, String> data) {
        String both = Stream.of(data, other)
                .map(secret -> new String(Base64.getDecoder().decode(secret.get("ca.crt")), StandardCharsets.US_ASCII))
                .collect(Collectors.joining("\n"));
        Map<String, String> changed = new HashMap<>(data);
        changed.put("ca.crt", Base64.getEncoder().encodeToString(both.getBytes(StandardCharsets.US_ASCII)));
        return changed;
    }

    /**
     * Starts an update with a new certificate authority. Returns the message with which the operator holds the update,
     * once all pods have the new certificate files.
     */
    private String replaceAuthority() {
        cluster().newCertificates();
        Kube.in("rollout", "restart", "statefulset/" + cluster().name);
        String message = held("has a new certificate authority");
        String updated = cluster().pod(5);
        // The kubelet updates the Secret's files in a running pod within a minute or two.
        Polling.untilNothing(
                "the new files",
                TIMEOUT,
                () -> IntStream.range(0, 5)
                        .mapToObj(cluster()::pod)
                        .filter(pod -> !authority(pod).equals(authority(updated)))
                        .findFirst());
        return message;
    }

    private static String authority(String pod) {
        return Kube.in("exec", pod, "-c", "server", "--", "cat", "/tls/ca.crt");
    }

    /**
     * A primary without a replica can be evicted here only if keys are dropped. The operator's message must say where
     * to set {@code allowKeyLoss}, because in automatic mode the user writes no NodeMaintenance that could hold it.
     */
    void keyLoss() {
        cluster().with("OPTIONS", CACHE + "48mb").apply(cluster().name, 3);
        cluster().form(cluster().awaitPods(3), List.of(), LARGE);
        cluster().protect();
        verdict("Drainable", "InsufficientCapacity");
        Eviction.REAL.refusal(cluster().pod(0));
        Advice.follow(held("set allowKeyLoss: Evict. Run: kubectl patch"));
        steps.evict(cluster().pod(0));
        steps.awaitNoMaintenance();
    }

    private List<List<Pod>> createPodsByWorker() {
        cluster().apply(cluster().name, 6);
        return List.copyOf(cluster().awaitPods(6).stream()
                .collect(Collectors.groupingBy(pod -> pod.getSpec().getNodeName()))
                .values());
    }

    /**
     * The operator recommends a command that deletes a replica's pod, to move it to another worker. The test promotes
     * that replica first, and then runs the outdated command, which must not delete what is now a primary.
     */
    void movedReplica() {
        List<List<Pod>> byWorker = createPodsByWorker();
        List<Pod> replicas =
                Stream.of(0, 2, 1).map(worker -> byWorker.get(worker).get(1)).toList();
        cluster().form(byWorker.stream().map(pods -> pods.get(0)).toList(), replicas, SMALL);
        Kube.in("label", "statefulset", cluster().name, "app.kubernetes.io/managed-by=another-operator");
        cluster().protect();
        String outdated = verdict("Resilient", "ShardOnOneWorker");
        String pod = replicas.get(0).getMetadata().getName();
        cluster().cli(pod, "cluster failover");
        Polling.untilNothing(
                "the failover",
                TIMEOUT,
                () -> Optional.of(pod).filter(name -> !cluster().isPrimary(name)));
        Advice.follow(outdated);
        Polling.require(
                Kube.in("get", "pod", pod, "-o", "jsonpath={.metadata.uid}")
                        .contains(replicas.get(0).getMetadata().getUid()),
                "the advice has deleted the primary " + pod);
        cluster().servers().settled();
        Polling.untilNothing(
                "the next verdict",
                TIMEOUT,
                () -> cluster()
                        .verdict("Resilient")
                        .map(ProtectedClusterStatus.ClusterCondition::message)
                        .filter(outdated::equals));
        Advice.follow(verdict("Resilient", "ShardOnOneWorker"));
        verdict("Resilient", "SurvivesZone");
        cluster().requireWhole();
    }

    void placement() {
        List<List<Pod>> byWorker = createPodsByWorker();
        cluster()
                .form(
                        byWorker.stream().map(pods -> pods.get(0)).toList(),
                        byWorker.stream().map(pods -> pods.get(1)).toList(),
                        SMALL);
        cluster().protect();
        // Each shard has both copies on one worker. The operator recommends one swap of two replicas at a time, so
        // three shards need two recommendations.
        String first = verdict("Resilient", "ShardOnOneWorker");
        Advice.follow(first);
        Polling.untilNothing(
                "the next swap",
                TIMEOUT,
                () -> Optional.of(verdict("Resilient", "ShardOnOneWorker")).filter(first::equals));
        Advice.follow(verdict("Resilient", "ShardOnOneWorker"));
        verdict("Resilient", "SurvivesZone");
        cluster()
                .cli(
                        cluster().servers().pods().stream()
                                .map(pod -> pod.getMetadata().getName())
                                .filter(pod -> !cluster().isPrimary(pod))
                                .findFirst()
                                .orElseThrow(),
                        "cluster failover");
        Advice.follow(verdict("Resilient", "MajorityOnOneWorker"));
        verdict("Resilient", "SurvivesZone");
        cluster().requireWhole();
    }

    void budgets() {
        String name = cluster().name;
        cluster().with("STORAGE", "storageClassName: local,").create(0, SMALL);
        Stream.of(name + "-a", name + "-b")
                .forEach(budget -> Kube.apply(("{apiVersion: policy/v1, kind: PodDisruptionBudget, metadata: "
                                + "{name: %s, labels: {app: %2$s}}, spec: {maxUnavailable: 1, selector: {matchLabels: {app: %2$s}}}}")
                        .formatted(budget, name)));
        cluster().protect();
        Advice.follow(verdict("Drainable", "BudgetsOverlap"));
        verdict("Drainable", "BudgetTooSmall");
        String worker = cluster().servers().pods().get(0).getSpec().getNodeName();
        try {
            CompletableFuture<String> drain = CompletableFuture.supplyAsync(() ->
                    Kube.typed("drain", worker, "--pod-selector=app=" + name, "--timeout=180s", "--grace-period=1"));
            Supplier<String> status = () -> Kube.in(
                    "get",
                    Installation.DEFINITION,
                    worker,
                    "--ignore-not-found",
                    "-o",
                    "jsonpath={.status.conditions[?(@.type=='Ready')].message}");
            Polling.untilNothing(
                    "the wait for the budget",
                    TIMEOUT,
                    () -> Optional.of(status.get()).filter(s -> !s.contains("kubectl patch pdb")));
            Advice.follow(status.get());
            drain.join();
        } finally {
            Kube.typed("uncordon", worker);
        }
        steps.finish();
        verdict("Drainable", "AllWorkersDrainable");
    }

    /**
     * Waits until a condition of the cluster's ProtectedCluster has this reason, and returns its message. It first
     * changes an annotation of the StatefulSet, which makes the operator check the cluster at once.
     */
    private String verdict(String type, String reason) {
        Kube.in(
                "annotate",
                "--overwrite",
                "statefulset",
                cluster().name,
                "redis-maintenance.dev/connection={port: 6379} # " + Instant.now());
        Supplier<Optional<ProtectedClusterStatus.ClusterCondition>> found =
                () -> cluster().verdict(type).filter(c -> c.reason().equals(reason));
        Polling.untilNothing(
                reason,
                TIMEOUT,
                () -> found.get().isPresent()
                        ? Optional.empty()
                        : Optional.of(cluster().verdict(type).toString()));
        return found.get().orElseThrow().message();
    }
}
