package dev.redismaintenance.operator.protection;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.kubernetes.ManagingOperator;
import java.util.List;
import java.util.Optional;

/**
 * Builds warnings about the behaviour of the Helm chart or the Redis operator that runs a cluster. The warnings change
 * no condition's status, but the cluster's owner has to know them. These are pure functions.
 */
final class ChartAndOperatorWarnings {
    private ChartAndOperatorWarnings() {}

    /**
     * Returns a warning if each pod waits at its start for the DNS names of all other pods. The cluster still counts as
     * drainable, because a pending pod delays only the start of other pods and not the drain itself.
     */
    static Optional<String> ofDrains(List<PodFacts> pods) {
        return Optional.of(
                        "Each pod waits at its start for the DNS names of all others, so a pending pod keeps a restarted one from"
                                + " serving. Let the pods of one worker run again before you drain the next.")
                .filter(text ->
                        pods.stream().anyMatch(pod -> pod.reach().container().awaitsPeers()));
    }

    /**
     * Returns a warning if the cluster has spare nodes that its Redis operator does not expect. The operator of
     * OT-CONTAINER-KIT repairs nothing while the number of nodes differs from the number in its own resource
     * ({@code CheckRedisNodeCount}).
     */
    static Optional<String> ofSpares(List<String> spares, Optional<ManagingOperator> manager) {
        return manager.filter(known -> known.refillsPrimaries() && !spares.isEmpty())
                .map(known -> "The operator that manages " + known.name()
                        + " expects no node without slots: it may give slots to it, or stop its repairs. Unless that operator is just"
                        + " adding them, remove these from the cluster: " + Plural.some(spares) + ".");
    }
}
