package dev.redismaintenance.tools.e2e;

import java.util.Locale;
import java.util.Optional;

/**
 * What happens to the pod of the primary that the client libraries use. {@code E2E_CLIENT_CASES} selects among these.
 */
enum ClientCase {
    /** The pod is deleted as soon as the maintenance is Ready. */
    HANDOVER(Optional.of("")),
    /**
     * The primary's slots migrate to other primaries and back, instead of a failover. The maintenance waits for the
     * clients to follow the slots.
     */
    SLOTS(Optional.of(", demoteNode: false, waitForClientsSeconds: 5")),
    /** The pod is deleted without a maintenance. */
    DELETION(Optional.empty());

    private final Optional<String> fields;

    ClientCase(Optional<String> fields) {
        this.fields = fields;
    }

    /** Returns the further fields of the maintenance's spec, or empty if there is no maintenance. */
    Optional<String> fields() {
        return fields;
    }

    String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
