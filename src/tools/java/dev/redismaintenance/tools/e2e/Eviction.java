package dev.redismaintenance.tools.e2e;

import java.util.Optional;

/** One call of the eviction API, as VPA or the descheduler make it. */
enum Eviction {
    REAL("", "{}"),
    DRY_RUN_IN_QUERY("?dryRun=All", "{}"),
    /**
     * A dry run from a service account in the operator's namespace, as the operator sends it to test its own webhook.
     * The webhook refuses it for every pod that it would hold.
     */
    PROBE("?dryRun=All", "{}"),
    /** {@code kubectl drain --dry-run=server} sends this form. */
    DRY_RUN_IN_OPTIONS("", "{\"dryRun\":[\"All\"]}");

    private final String query;
    private final String deleteOptions;

    Eviction(String query, String deleteOptions) {
        this.query = query;
        this.deleteOptions = deleteOptions;
    }

    private String[] user() {
        return this == PROBE
                ? new String[] {
                    "--as=system:serviceaccount:" + Installation.NAMESPACE + ":probe", "--as-group=system:masters"
                }
                : new String[0];
    }

    /**
     * Returns the message of a refusal with status 429. Any other error is thrown, because drain tools do not retry it.
     */
    Optional<String> refusal(String pod) {
        String body =
                "{\"apiVersion\":\"policy/v1\",\"kind\":\"Eviction\",\"metadata\":{\"name\":\"%s\"},\"deleteOptions\":%s}"
                        .formatted(pod, deleteOptions);
        try {
            Kube.post("/api/v1/namespaces/" + Kube.NAMESPACE + "/pods/" + pod + "/eviction" + query, body, user());
            Cli.say("# eviction of %s (%s): allowed", pod, this);
            return Optional.empty();
        } catch (IllegalStateException e) {
            int status = e.getMessage().indexOf("(TooManyRequests)");
            if (status < 0) {
                throw e;
            }
            Cli.say("# eviction of %s (%s): %s", pod, this, e.getMessage().substring(status));
            return Optional.of(e.getMessage().substring(status));
        }
    }
}
