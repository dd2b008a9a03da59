package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import java.util.stream.Stream;

/**
 * A drain whose attempts the caller makes one by one, so that it can read the refusals and check the cluster in
 * between.
 */
final class HeldDrain {
    private final Evictions evictions;
    private final List<Pod> pods;

    /** Cordons the worker. */
    HeldDrain(Evictions evictions, String worker, List<Pod> pods) {
        this.evictions = evictions;
        this.pods = List.copyOf(pods);
        Kube.typed("cordon", worker);
    }

    /** Asks once for each pod, and returns the refusals. */
    List<String> attempt() {
        return pods.stream()
                .map(evictions::ask)
                .filter(Evictions.Answer::stays)
                .map(Evictions.Answer::message)
                .toList();
    }

    /** Repeats the attempts until a refusal has all these words, and returns that refusal. */
    String awaitRefusal(String... words) {
        return RestraintRun.awaitMessage("a refusal", RestraintRun.AT_ONCE, this::attemptAfterPause, words);
    }

    Stream<String> attemptAfterPause() {
        Polling.pause(Evictions.RETRY);
        return attempt().stream();
    }
}
