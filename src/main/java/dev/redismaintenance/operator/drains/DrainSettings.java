package dev.redismaintenance.operator.drains;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of automatic maintenance.
 *
 * @param cordonFor how long a worker must be cordoned before its maintenance starts, in namespaces without the webhook
 * @param webhook present if the webhook is on
 */
public record DrainSettings(Set<Trigger> triggers, Duration cordonFor, Optional<Webhook> webhook) {
    /**
     * The settings for namespaces in which the webhook receives the evictions and updates.
     *
     * @param requestFor how long after a refused eviction the operator assumes that the drain still wants to stop the
     *     pod
     * @param exempt the namespaces whose requests the API server does not send to the webhook
     */
    public record Webhook(Duration requestFor, Set<String> exempt) {}

    /**
     * Returns empty if the webhook is off or the namespace is exempt from it. The operator then recognises drains in
     * the namespace only by cordons and removal taints.
     */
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
