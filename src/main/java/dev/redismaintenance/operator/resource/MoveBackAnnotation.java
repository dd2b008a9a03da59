package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads the annotation in which the maintenance of a worker lists the UIDs of the pods that it wants to evict again, so
 * that they move back to that worker. The maintenance of each listed pod then takes the pod out of service for that
 * eviction.
 */
public final class MoveBackAnnotation {

    public static final String ANNOTATION = "redis-maintenance.dev/going-home";

    private MoveBackAnnotation() {}

    public static Set<String> of(NodeMaintenance worker) {
        return MaintenanceIntent.annotation(worker, ANNOTATION).stream()
                .flatMap(uids -> Stream.of(uids.split(",")))
                .filter(uid -> !uid.isEmpty())
                .collect(Collectors.toSet());
    }
}
