package dev.redismaintenance.tools.e2e;

import static dev.redismaintenance.tools.e2e.Polling.require;

import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusDetails;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Evicts pods from this process, with one request for each attempt. {@link Eviction} starts kubectl for each attempt,
 * which is too slow for bursts.
 */
final class Evictions {
    /** The pause of {@code kubectl drain} between two attempts. */
    static final Duration RETRY = Duration.ofSeconds(5);

    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final KubernetesClient client;

    enum Outcome {
        EVICTED,
        /** The pod no longer exists, or a new pod has replaced it under the same name. */
        GONE,
        REFUSED,
        /** The eviction was refused with {@code Retry-After}, which asks the client to try again in a second. */
        REFUSED_BRIEFLY,
        FAILED_CALL
    }

    record Answer(Outcome outcome, String message) {
        static Optional<Answer> ofError(int status, String message) {
            if (message.contains("failed calling webhook")) {
                return Optional.of(new Answer(Outcome.FAILED_CALL, message));
            }
            return switch (status) {
                case 429 -> Optional.of(new Answer(Outcome.REFUSED, message));
                case 404, 409 -> Optional.of(new Answer(Outcome.GONE, message));
                default -> Optional.empty();
            };
        }

        boolean stays() {
            return outcome != Outcome.EVICTED && outcome != Outcome.GONE;
        }
    }

    Evictions(KubernetesClient client) {
        this.client = client.newClient(
                        new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                                .withRequestRetryBackoffLimit(0)
                                .withRequestTimeout(30_000)
                                .build())
                .adapt(KubernetesClient.class);
    }

    /** Sends one eviction. The request names the pod's UID, so it cannot evict a successor with the same name. */
    Answer ask(Pod pod) {
        String name = pod.getMetadata().getName();
        var eviction = new EvictionBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withDeleteOptions(new DeleteOptionsBuilder()
                        .withNewPreconditions()
                        .withUid(pod.getMetadata().getUid())
                        .endPreconditions()
                        .build())
                .build();
        try {
            String status = client.raw(
                    "/api/v1/namespaces/" + Kube.NAMESPACE + "/pods/" + name + "/eviction", "POST", eviction);
            // The client turns the status 404 into null.
            return new Answer(status == null ? Outcome.GONE : Outcome.EVICTED, "");
        } catch (KubernetesClientException e) {
            if (Optional.ofNullable(e.getStatus())
                    .map(Status::getDetails)
                    .map(StatusDetails::getRetryAfterSeconds)
                    .equals(Optional.of(1))) {
                return new Answer(Outcome.REFUSED_BRIEFLY, e.getStatus().getMessage());
            }
            return Answer.ofError(
                            e.getCode(),
                            e.getStatus() == null
                                    ? e.getMessage()
                                    : e.getStatus().getMessage())
                    .orElseThrow(() -> e);
        }
    }

    /**
     * Evicts the pod as one call of client-go does, which retries up to ten times while the refusal has
     * {@code Retry-After} (see its {@code with_retry.go}).
     */
    Answer askLikeClientGo(Pod pod) {
        Answer answer = askAndShow(pod);
        for (int retries = 0; retries < 10 && answer.outcome() == Outcome.REFUSED_BRIEFLY; retries++) {
            Polling.pause(PAUSE);
            answer = askAndShow(pod);
        }
        return answer;
    }

    Answer askAndShow(Pod pod) {
        Answer answer = ask(pod);
        Cli.say("# eviction of %s: %s %s", pod.getMetadata().getName(), answer.outcome(), answer.message());
        return answer;
    }

    /** Tries to evict the pod every second for the given time, and fails if the pod is evicted. */
    void requireHeld(Pod pod, Duration time, String because) {
        Instant end = Instant.now().plus(time);
        Answer answer;
        do {
            answer = ask(pod);
            require(answer.stays(), pod.getMetadata().getName() + " was evicted although " + because);
            Polling.pause(PAUSE);
        } while (Instant.now().isBefore(end));
        Cli.say("# %s is held: %s", pod.getMetadata().getName(), answer.message());
    }

    /**
     * Repeats each eviction after a refusal or a failed call of the webhook, as a user would, until all the pods are
     * gone.
     */
    void untilGone(List<Pod> pods, Duration atMost) {
        Instant end = Instant.now().plus(atMost);
        List<Pod> left = new ArrayList<>(pods);
        left.removeIf(pod -> !askAndShow(pod).stays());
        while (!left.isEmpty()) {
            require(
                    Instant.now().isBefore(end),
                    left.get(0).getMetadata().getName() + " is held for over " + atMost.toSeconds() + " s");
            Polling.pause(RETRY);
            left.removeIf(pod -> !askAndShow(pod).stays());
        }
    }
}
