package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.NodeMaintenance;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** On the maintenance of a worker, the UIDs of the pods that it wants to evict for their return. Their own maintenances close them. */
public final class GoingHomeNotes {

    public static final String ANNOTATION = "redis-maintenance.dev/going-home";

    private GoingHomeNotes() {}

    public static Set<String> of(NodeMaintenance worker) {
        return Intent.annotation(worker, ANNOTATION).stream()
                .flatMap(uids -> Stream.of(uids.split(",")))
                .filter(uid -> !uid.isEmpty())
                .collect(Collectors.toSet());
    }
}
