package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.List;

/**
 * Reads and writes the operator's second ValidatingWebhookConfiguration, which "fails closed". Its entries have
 * {@code failurePolicy: Fail}, so the API server refuses to stop the selected pods when the webhook does not answer.
 * The main ("first") configuration usually lets such requests pass.
 *
 * <p>The fail-closed configuration is installed without entries, so that Helm or a GitOps tool does not revert the
 * entries that the operator writes.
 */
interface FailClosedConfiguration {
    /**
     * @param version the resourceVersion of the fail-closed configuration
     * @param first the operator's entries in the main configuration, which was read after the fail-closed configuration
     */
    record Stored(String version, JsonNode entries, List<JsonNode> first) {
        /** Omits the entries, because they contain the secret token. */
        @Override
        public String toString() {
            return "version " + version;
        }
    }

    /** Reads both configurations. Returns the cached result of the last read if neither can have changed since. */
    Stored read() throws WebhookProblem;

    /** Replaces the entries of the fail-closed configuration. Returns false if it has changed since it was read. */
    boolean write(Stored read, ArrayNode entries) throws WebhookProblem;
}
