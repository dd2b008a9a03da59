package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of automatic maintenance.
 *
 * @param cordonFor how long a cordon has to last
 * @param webhook   present if the webhook is on
 */
public record DrainSettings(Set<Trigger> triggers, Duration cordonFor, Optional<Webhook> webhook) {
    /**
     * The settings that apply where the webhook sees the requests.
     *
     * @param requestFor how long an eviction counts that nobody repeats
     * @param exempt     the namespaces whose requests the API server does not send
     */
    public record Webhook(Duration requestFor, Set<String> exempt) {}

    /** Returns empty if the namespace depends on cordons, because the webhook is off or does not see it. */
    public Optional<Webhook> webhookIn(String namespace) {
        return webhook.filter(on -> !on.exempt().contains(namespace));
    }

    /** A sign that a Kubernetes Node will be drained. */
    public enum Trigger {
        /** The Node is cordoned. */
        Cordon,
        /** The Node has the removal taint of an autoscaler, or is being deleted. */
        Removal
    }

    public DrainSettings {
        triggers = Set.copyOf(triggers);
    }
}
