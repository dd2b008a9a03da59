package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.kubernetes.ManagingOperator;
import java.util.List;
import java.util.Optional;

/** Names what the chart or operator of a cluster does that changes no verdict, but that its owner has to know. These are pure functions. */
final class PeerCaveats {
    private PeerCaveats() {}

    /** The drain itself ends, because a pending pod delays only the start of the others. */
    static Optional<String> ofDrains(List<PodFacts> pods) {
        return Optional.of(
                        "Each pod waits at its start for the DNS names of all others, so a pending pod keeps a restarted one from"
                                + " serving. Let the pods of one worker run again before you drain the next.")
                .filter(text ->
                        pods.stream().anyMatch(pod -> pod.reach().container().awaitsPeers()));
    }

    /** OT-CONTAINER-KIT repairs nothing while the cluster has another number of nodes than its resource ({@code CheckRedisNodeCount}). */
    static Optional<String> ofSpares(List<String> spares, Optional<ManagingOperator> manager) {
        return manager.filter(known -> known.refillsPrimaries() && !spares.isEmpty())
                .map(known -> "The operator that manages " + known.name()
                        + " expects no node without slots: it may give slots to it, or stop its repairs. Unless that operator is just"
                        + " adding them, remove these from the cluster: " + Plural.some(spares) + ".");
    }
}
