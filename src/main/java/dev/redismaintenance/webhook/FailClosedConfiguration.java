package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.util.Optional;

/** The second ValidatingWebhookConfiguration. It is installed without webhooks, so that no tool competes with the operator for them. */
interface FailClosedConfiguration {
    /**
     * @param version the resourceVersion of the second configuration
     * @param first   the operator's entry in the first configuration, which was read after that version
     */
    record Stored(String version, JsonNode entries, Optional<JsonNode> first) {
        /** Leaves out the entries, which have the token. */
        @Override
        public String toString() {
            return "version " + version;
        }
    }

    /** Returns the last result again, unless one of the two configurations may have changed. */
    Stored read() throws WebhookProblem;

    /** Returns false if someone has changed the configuration since it was read. */
    boolean write(Stored read, ArrayNode entries) throws WebhookProblem;
}
