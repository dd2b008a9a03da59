package dev.redismaintenance.operator.loop;

import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.underway.SlotWorkers;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells of slots that have arrived: one event, and one line of the log, for all ranges since the last turn. */
final class MoveEvents {
    private static final Logger LOG = LoggerFactory.getLogger(MoveEvents.class);

    private MoveEvents() {
    }

    static void publish(Kubernetes kubernetes, MaintenanceInPass r) throws KubernetesException {
        List<SlotWorkers.Finished> finished = r.namespace().workers().takeFinished(r.request().pod());
        finished.forEach(f -> r.memory().reverted().moved(f.transfer()));
        if (!finished.isEmpty()) {
            String message = finished.stream().map(MoveEvents::text).collect(Collectors.joining("; "));
            LOG.info("{}", message);
            kubernetes.event(r.resource(), EventReason.SlotsMoved.event(message, TimeText.of(r.now())));
        }
    }

    private static String text(SlotWorkers.Finished f) {
        long millis = Math.max(1, f.took().toMillis());
        return "slots " + f.transfer().slots() + " from " + f.transfer().from().brief() + " to " + f.transfer().to().brief() + ": " + f.keys() + " keys, "
                + Bytes.text(f.bytes()) + " in " + millis + " ms, " + Bytes.text(f.bytes() * 1000 / millis) + "/s"
                + (f.dropped() == 0 ? "" : "; " + f.dropped() + " keys were deleted, because there was no memory for them");
    }
}
