package dev.redismaintenance.operator.report;

import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports a refused write that belongs to no NodeMaintenance, and so to no status, by an event on the controllers of the pods. */
public record RefusalEvents(Kubernetes kubernetes) {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalEvents.class);

    /**
     * Does nothing for another kind of failure. The same text gives one event for each controller, however often it is reported.
     *
     * @param consequence what does not happen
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
