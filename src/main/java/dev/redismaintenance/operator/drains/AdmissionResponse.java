package dev.redismaintenance.operator.drains;

import java.util.Optional;

/** What the webhook answers to a {@link Disruption}. */
public sealed interface AdmissionResponse {

    /**
     * The request may proceed.
     *
     * @param warning a text that kubectl prints
     */
    record Allowed(Optional<String> warning) implements AdmissionResponse {}

    /**
     * The request is refused.
     *
     * @param retry whether the client is asked to repeat the request by itself, because the pod will be released
     *     soon
     */
    record Refused(String message, boolean retry) implements AdmissionResponse {}

    static AdmissionResponse allowed() {
        return new Allowed(Optional.empty());
    }

    static AdmissionResponse warning(String text) {
        return new Allowed(Optional.of(text));
    }

    /**
     * Returns a refusal that says why the pod waits.
     *
     * @param cause a clause that follows "because" in the message
     */
    static AdmissionResponse waits(String pod, String cause, boolean retry) {
        return new Refused("pod " + pod + " waits because " + cause, retry);
    }

    /**
     * Returns a refusal that a repetition would not change.
     *
     * @param cause a clause that follows "because" in the message
     */
    static AdmissionResponse refuses(String pod, String cause) {
        return new Refused("pod " + pod + " must not stop, because " + cause, false);
    }

    /** Returns why the pod has to stay for now, or empty if it may go. */
    default Optional<String> refusal() {
        return this instanceof Refused refused ? Optional.of(refused.message()) : Optional.empty();
    }
}
