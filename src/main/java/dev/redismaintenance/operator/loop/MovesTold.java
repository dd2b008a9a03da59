package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.underway.SlotWorkers;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tells of slots that have arrived: one event, and one line of the log, for all ranges since the last turn. */
final class MovesTold {
    private static final Logger LOG = LoggerFactory.getLogger(MovesTold.class);

    private final Kubernetes kubernetes;
    private final SlotWorkers workers;
    private final Undone undone;

    MovesTold(Kubernetes kubernetes, SlotWorkers workers, Undone undone) {
        this.undone = undone;
        this.kubernetes = kubernetes;
        this.workers = workers;
    }

    void tell(NodeMaintenance resource, Instant now) throws KubernetesException {
        List<SlotWorkers.Finished> finished = workers.takeFinished(Intent.pod(resource));
        finished.forEach(f -> undone.left(resource, f.transfer()));
        if (!finished.isEmpty()) {
            String message = finished.stream().map(MovesTold::text).collect(Collectors.joining("; "));
            LOG.info("{}", message);
            kubernetes.event(resource, EventReason.SlotsMoved.event(message, TimeText.of(now)));
        }
    }

    private static String text(SlotWorkers.Finished f) {
        long millis = Math.max(1, f.took().toMillis());
        return "slots " + f.transfer().slots() + " from " + f.transfer().from().brief() + " to " + f.transfer().to().brief() + ": " + f.keys() + " keys, "
                + Bytes.text(f.bytes()) + " in " + millis + " ms, " + Bytes.text(f.bytes() * 1000 / millis) + "/s"
                + (f.dropped() == 0 ? "" : "; " + f.dropped() + " keys were deleted, because there was no memory for them");
    }
}
