package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * End-to-end cases in which the webhook does not answer while a primary has the only copy of its keys. The API server
 * must still refuse to stop that primary.
 */
final class FailedCallSteps {
    private static final Duration FROZEN = Duration.ofSeconds(15);
    private static final String COPY_DELAY = "repl-diskless-sync-delay";
    private static final String REASON = "its replica has no copy";

    private final ReleaseRun run;
    private final ReleaseCluster cluster;

    FailedCallSteps(ReleaseRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void frozenDuringEviction() {
        createWithWaitingReplica();
        run.requireHeld(cluster.primary(), HeldWebhook.DELAY, REASON);
        freezeEachOperatorPod(
                () -> run.requireHeld(cluster.primary(), FROZEN, REASON + ", while an operator pod was frozen"));
        allowCopy();
        run.evictAndFinish(cluster.primary());
    }

    /**
     * Freezes the operator while a rolling update waits to replace a primary. The StatefulSet's partition leaves the
     * other pods out of the update, to save time.
     */
    void frozenDuringUpdate() {
        createWithWaitingReplica();
        Pod primary = cluster.pod(cluster.primary());
        String partition = "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":%d}}}}"
                .formatted(ReleaseCluster.PODS - 1);
        Kube.in("patch", "statefulset", cluster.name, "-p", partition);
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "restart", "statefulset/" + cluster.name);
        Polling.untilNothing(
                "the hold of the update",
                ReleaseRun.TIMEOUT,
                () -> run.history().remaining(cluster.name).isPresent()
                        ? Optional.empty()
                        : Optional.of("no maintenance"));
        requireUpdateHeld(primary, HeldWebhook.DELAY);
        freezeEachOperatorPod(() -> requireUpdateHeld(primary, FROZEN));
        allowCopy();
        Kube.typed("--namespace", Kube.NAMESPACE, "rollout", "status", "statefulset/" + cluster.name, "--timeout=180s");
        run.finish();
    }

    /**
     * With the operator stopped, evictions of the cluster's pods must fail until the documented emergency command
     * empties the webhook configuration. The test then evicts a replica, because the held primary would lose its keys.
     */
    void noOperator() {
        String unrelated = cluster.name + "-unrelated";
        createWithWaitingReplica();
        Kube.in(
                "run",
                unrelated,
                "--image=localhost/pause:1",
                "--overrides={\"spec\":{\"terminationGracePeriodSeconds\":1}}");
        String spared = cluster.shards().get(1).replica();
        run.requireHeld(cluster.primary(), HeldWebhook.DELAY, REASON);
        OperatorPods.stop();
        requireOutcome(unrelated, Evictions.Outcome.EVICTED);
        requireOutcome(cluster.primary(), Evictions.Outcome.FAILED_CALL);
        requireOutcome(spared, Evictions.Outcome.FAILED_CALL);
        HeldWebhook.empty();
        run.evictions().untilGone(List.of(cluster.pod(spared)), Duration.ofSeconds(10));
        allowCopy();
        OperatorPods.scale(2);
        Installation.awaitReady();
        run.evictAndFinish(cluster.primary());
    }

    private void createWithWaitingReplica() {
        cluster.create();
        cluster.protect();
        cluster.ask(cluster.primary(), server -> server.configSet(COPY_DELAY, "120"));
        Kube.typed("--namespace", Kube.NAMESPACE, "delete", "pod", cluster.replica());
        cluster.awaitInfo(cluster.primary(), "state=wait_bgsave");
    }

    private void allowCopy() {
        cluster.ask(cluster.primary(), server -> server.configSet(COPY_DELAY, "0"));
    }

    /**
     * Freezes both operator pods in turn, because the API server keeps its connection to one of them, and the test
     * cannot tell to which pod.
     */
    private void freezeEachOperatorPod(Runnable meanwhile) {
        OperatorFaults faults = new OperatorFaults(
                new OperatorPods(run.client(), List.of()), run.options().power());
        FailedCalls before = FailedCalls.now();
        for (int index = 0; index < 2; index++) {
            faults.whileFrozen(index, meanwhile);
            Installation.awaitReady();
        }
        FailedCalls failed = FailedCalls.now().since(before);
        Cli.say("# %s", failed.text());
        require(failed.total() > 0, "no call has failed, so the case has shown nothing");
    }

    /**
     * Fails if the rolling update stops the primary within this time. The StatefulSet controller backs off after each
     * refused deletion, so the test changes the StatefulSet every second to make it retry at once.
     */
    private void requireUpdateHeld(Pod primary, Duration time) {
        Instant end = Instant.now().plus(time);
        while (Instant.now().isBefore(end)) {
            Kube.in("annotate", "--overwrite", "statefulset", cluster.name, "example.com/touched=" + Instant.now());
            Polling.pause(Duration.ofSeconds(1));
            boolean stays = cluster.servers().pods().stream()
                    .anyMatch(pod -> pod.getMetadata()
                                    .getUid()
                                    .equals(primary.getMetadata().getUid())
                            && PodStops.running(pod));
            require(stays, "the update has stopped " + cluster.primary() + " although " + REASON);
        }
    }

    private void requireOutcome(String pod, Evictions.Outcome wanted) {
        Evictions.Outcome outcome = run.evictions().askAndShow(cluster.pod(pod)).outcome();
        require(
                outcome == wanted,
                "without an operator, the eviction of " + pod + " has ended with " + outcome + " instead of " + wanted);
    }
}
