package dev.redismaintenance.operator.report;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a write that the API server has refused, as an event on the controllers of the pods. It is used for writes
 * that belong to no NodeMaintenance, so that no status can show the refusal.
 */
public record RefusalEvents(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalEvents.class);

    /**
     * Publishes the event if a quota, a policy, a webhook or the schema has refused the write, and ignores any other
     * failure. The same text gives only one event for each controller, however often it is reported.
     *
     * @param consequence says what cannot happen because of the refusal
     */
    public void publish(String namespace, List<String> pods, String consequence, KubernetesException failure) {
        if (!failure.refused()) {
            return;
        }
        try {
            for (String pod : pods) {
                kubernetes.controllerEvent(
                        namespace,
                        pod,
                        EventReason.ApiServerRefuses.event(consequence + ": " + failure.getMessage(), ""));
            }
        } catch (KubernetesException e) {
            LOG.warn("nor can an event say so: {}", e.getMessage());
        }
    }
}
