package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.Pod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** End-to-end cases in which a pod is deleted, or restarted in place, while its shard may need it. */
final class DeletionSteps {
    private static final String PERSISTENT = "--appendonly yes";

    private static final String CPU_REQUEST =
            "{\"spec\":{\"containers\":[{\"name\":\"server\",\"resources\":{\"requests\":{\"cpu\":\"%s\"}}}]}}";

    private final RestraintRun run;
    private final RestraintCluster cluster;

    DeletionSteps(RestraintRun run) {
        this.run = run;
        this.cluster = run.cluster();
    }

    void bothCopies() {
        Shard shard = protectedShard();
        requireSilence(kubectl("delete", "pods", shard.primary(), shard.replica()));
        finish(shard);
    }

    /** The replica's pod is ready 15 seconds before it has the keys. */
    void copyingReplica() {
        Shard shard = protectedShard();
        cluster.ask(shard.primary(), server -> server.configSet("repl-diskless-sync-delay", "15"));
        requireSilence(kubectl("delete", "pod", shard.replica()));
        cluster.awaitPods();
        require(cluster.keys(shard.replica()) == 0, "the replica has its copy too soon for this case");
        requireSilence(kubectl("delete", "pod", shard.primary()));
        finish(shard);
    }

    void replacedDisk() {
        Shard shard = protectedShard();
        String id = cluster.id(shard.replica());
        kubectl("delete", "persistentvolumeclaim", "data-" + shard.replica(), "--wait=false");
        requireSilence(kubectl("delete", "pod", shard.replica()));
        finish(shard);
        require(!cluster.id(shard.replica()).equals(id), shard.replica() + " has kept its disk");
    }

    void replacedPrimary() {
        cluster.with("OPTIONS", "--enable-debug-command yes");
        Shard shard = protectedShard();
        cluster.shell(shard.primary(), "valkey-cli debug sleep 120 >/dev/null 2>&1 &");
        Polling.untilNothing(
                "the election of " + shard.replica(),
                RestraintRun.TIMEOUT,
                () -> Optional.of("not yet")
                        .filter(text -> cluster.slots(shard.replica()).isEmpty()));
        kubectl("delete", "persistentvolumeclaim", "data-" + shard.primary(), "--wait=false");
        kubectl("delete", "pod", shard.primary());
        run.finish();
        require(
                cluster.keys(shard.primary()) == cluster.keys(shard.replica()),
                shard.primary() + " is no copy of " + shard.replica());
    }

    void unsavedLastCopy() {
        String pod = protectedLastCopy();
        requireRefusal(pod, "does not save its keys", "Evict the pod");
        String collection = "/api/v1/namespaces/" + Kube.NAMESPACE + "/pods?labelSelector=app%3D" + cluster.name;
        requireRefusal(List.of("delete", "--raw", collection), "does not save its keys");
        new Evictions(run.client()).untilGone(List.of(cluster.pod(pod)), RestraintRun.TIMEOUT);
        run.finish();
    }

    void savedLastCopies() {
        cluster.with("OPTIONS", PERSISTENT);
        String pod = protectedLastCopy();
        String output = kubectl("delete", "pods", "--selector=app=" + cluster.name);
        require(output.contains("Warning: pod " + pod + " stops without a handover"), "kubectl has printed " + output);
        run.finish();
        kubectl("delete", "persistentvolumeclaim", "data-" + pod, "--wait=false");
        requireRefusal(pod, "claim is being deleted");
        kubectl("delete", "pod", pod, "--force");
    }

    void hangingLastCopy() {
        cluster.with("OPTIONS", PERSISTENT + " --enable-debug-command yes");
        String pod = protectedLastCopy();
        cluster.shell(pod, "valkey-cli debug sleep 120 >/dev/null 2>&1 &");
        String output = kubectl("delete", "pod", pod);
        require(output.contains("down or hangs"), "kubectl has printed " + output);
    }

    void preemptedLastCopy() {
        String victim = protectedLastCopy();
        Duration took = StopSteps.preempt(cluster.workerOf(victim), victim);
        Cli.say("# the preemptor runs after %s", Table.text(took));
        require(took.toSeconds() >= 60, "the scheduler has not waited");
        RestraintRun.awaitMessage(
                "StoppedWithoutHandover", RestraintRun.AT_ONCE, () -> run.events("StoppedWithoutHandover"), victim);
    }

    void heldLease() {
        Shard shard = protectedShard();
        Pod primary = cluster.pod(shard.primary());
        CompletableFuture<String> deletion = new CompletableFuture<>();
        PersonalLease.during(() -> {
            deletion.completeAsync(() -> kubectl("delete", "pod", shard.primary()));
            RestraintRun.during(Duration.ofSeconds(15), () -> cluster.requireRunning(List.of(primary), "was not held"));
        });
        requireSilence(deletion.join());
        finish(shard);
    }

    void newImage() {
        cluster.with("IMAGE", "valkey/valkey:8.1");
        Shard shard = protectedShard();
        requireSilence(kubectl("set", "image", "pod/" + shard.primary(), "server=valkey/valkey:9.1"));
        require(!cluster.slots(shard.replica()).isEmpty(), "the image has changed without a handover");
        awaitRestart(shard.primary());
        run.finish();
    }

    /** A pod that requests half of the worker's CPUs leaves no room for the resize. */
    void deferredResize() {
        cluster.with("RESIZE", "{resourceName: cpu, restartPolicy: RestartContainer}");
        Shard shard = protectedShard();
        String worker = cluster.workerOf(shard.primary());
        double cpus = run.client()
                .nodes()
                .withName(worker)
                .require()
                .getStatus()
                .getAllocatable()
                .get("cpu")
                .getNumericalAmount()
                .doubleValue();
        String half = Math.round(cpus * 500) + "m";
        Kube.apply("""
                {apiVersion: v1, kind: Pod, metadata: {name: filler, labels: {case: %s}}, spec: {nodeName: %s,
                terminationGracePeriodSeconds: 0, containers: [{name: main, image: "valkey/valkey:9.1",
                command: [sleep, "600"], resources: {requests: {cpu: %s}}}]}}
                """.formatted(cluster.name, worker, half));
        kubectl("wait", "--for=condition=Ready", "pod/filler");
        kubectl("patch", "pod", shard.primary(), "--subresource=resize", "-p", CPU_REQUEST.formatted(half));
        kubectl("wait", "--for=condition=PodResizePending", "pod/" + shard.primary());
        RestraintRun.during(
                Duration.ofSeconds(75),
                () -> require(cluster.slots(shard.primary()).isEmpty(), "the pod has got its role back too soon"));
        kubectl("delete", "pod", "filler");
        awaitRestart(shard.primary());
        finish(shard);
    }

    private void awaitRestart(String pod) {
        Polling.untilNothing(
                "the restart of " + pod,
                RestraintRun.TIMEOUT,
                () -> Optional.of("not yet")
                        .filter(text -> cluster.pod(pod)
                                        .getStatus()
                                        .getContainerStatuses()
                                        .getFirst()
                                        .getRestartCount()
                                == 0));
    }

    private Shard protectedShard() {
        cluster.create();
        run.protect();
        return cluster.shard(0);
    }

    private String protectedLastCopy() {
        cluster.createWithoutReplicas(3);
        run.protect();
        return cluster.name + "-0";
    }

    private void finish(Shard shard) {
        run.finish();
        cluster.requireNoMigration();
        require(!cluster.slots(shard.primary()).isEmpty(), shard.primary() + " has not got its role back");
        require(
                cluster.keys(shard.replica()) == cluster.keys(shard.primary()),
                shard.replica() + " is no copy of " + shard.primary());
    }

    private static void requireSilence(String output) {
        require(!output.contains("Warning"), "kubectl has printed " + output);
    }

    /** Fails unless the deletion is refused with these words, and without advice to force it. */
    static void requireRefusal(String pod, String... words) {
        requireRefusal(List.of("delete", "pod", pod), words);
    }

    private static void requireRefusal(List<String> command, String... words) {
        try {
            kubectl(command.toArray(String[]::new));
        } catch (IllegalStateException refusal) {
            String message = refusal.getMessage();
            Cli.say("# %s", message);
            require(Stream.of(words).allMatch(message::contains) && !message.contains("--force"), message);
            return;
        }
        throw new IllegalStateException(command + " has passed");
    }

    private static String kubectl(String... arguments) {
        return Kube.typedWithErrors(Stream.concat(Stream.of("--namespace", Kube.NAMESPACE), Stream.of(arguments))
                .toArray(String[]::new));
    }
}
