package dev.redismaintenance.operator.memory;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * What automatic drains remember about a namespace. Only their check uses it. The keys of the maps are Kubernetes Nodes.
 *
 * @param lastTurn when an automatic maintenance of the Node was last seen
 * @param emptySince since when none of the maintenance's pods has run on the Node
 * @param followedSets the opted-in StatefulSets whose pods have been read
 * @param loggedHolders the holders of the Lease that the log has named for the present wait
 */
public record DrainMemory(
        Map<String, Instant> lastTurn,
        Map<String, Instant> emptySince,
        Set<String> followedSets,
        Set<String> loggedHolders) {
    DrainMemory() {
        this(new HashMap<>(), new HashMap<>(), new HashSet<>(), new HashSet<>());
    }

    public boolean isEmpty() {
        return lastTurn.isEmpty() && followedSets.isEmpty();
    }
}
