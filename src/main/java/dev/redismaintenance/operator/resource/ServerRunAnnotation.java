package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.ObservedServerProcess;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores in an annotation which server process a maintenance has last seen in its pod, to tell a restart from a change
 * by a person. The value is {@code NODE_ID/RUN_ID/STANDING}. The last part is PRIMARY, REPLICA, MOVED (to another
 * shard) or REMOVED (from the cluster).
 */
public final class ServerRunAnnotation {
    public static final String ANNOTATION = "redis-maintenance.dev/server-run";

    private static final Pattern FORM = Pattern.compile("([0-9a-f]{40})/(\\w+)/(PRIMARY|REPLICA|MOVED|REMOVED)");

    private ServerRunAnnotation() {}

    /** An annotation that a person has made unreadable is ignored. */
    public static Optional<ObservedServerProcess> of(NodeMaintenance m) {
        return MaintenanceIntent.annotation(m, ANNOTATION)
                .map(FORM::matcher)
                .filter(Matcher::matches)
                .map(parts -> new ObservedServerProcess(
                        new NodeId(parts.group(1)),
                        parts.group(2),
                        ObservedServerProcess.Standing.valueOf(parts.group(3))));
    }

    public static String text(ObservedServerProcess run) {
        return run.node().value() + "/" + run.runId() + "/" + run.standing().name();
    }
}
