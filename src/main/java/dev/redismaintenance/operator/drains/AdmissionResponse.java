package dev.redismaintenance.operator.drains;

import java.util.Optional;

/** What the webhook answers to a {@link Disruption}. */
public sealed interface AdmissionResponse {

    /** @param warning kubectl prints it */
    record Allowed(Optional<String> warning) implements AdmissionResponse {}

    /** @param retry the release is seconds away, so the client is asked to repeat the request by itself */
    record Refused(String message, boolean retry) implements AdmissionResponse {}

    static AdmissionResponse allowed() {
        return new Allowed(Optional.empty());
    }

    static AdmissionResponse warning(String text) {
        return new Allowed(Optional.of(text));
    }

    /** @param cause a clause after "because" */
    static AdmissionResponse waits(String pod, String cause, boolean retry) {
        return new Refused("pod " + pod + " waits because " + cause, retry);
    }

    /** Returns why the pod has to stay for now, or empty if it may go. */
    default Optional<String> refusal() {
        return this instanceof Refused refused ? Optional.of(refused.message()) : Optional.empty();
    }
}
