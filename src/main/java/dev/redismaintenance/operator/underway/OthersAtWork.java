package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Has another process of this operator been at work in a cluster since the last look, and is through with it by now? Its marks show: it
 * closes a pod before a shard leaves it, and opens the pod before the shard comes back. The Lease would only show it while it is held.
 */
public final class OthersAtWork {
    private final BooleanSupplier acting;
    /** The marks at the last look, by a pod's uid. */
    private Optional<Map<String, Mark>> marks = Optional.empty();

    /** @param acting whether this process is at work in the namespace; then the marks are its own */
    public OthersAtWork(BooleanSupplier acting) {
        this.acting = acting;
    }

    /** That a pod may be evicted is said at rest too, by whoever looks. */
    private static Optional<Mark> acted(PodFacts pod) {
        return pod.mark().map(mark -> mark.drainable(false));
    }

    public synchronized boolean since(Collection<PodFacts> pods) {
        Optional<Map<String, Mark>> before = marks;
        // a pod that has returned to its old files stands for two node IDs
        marks = Optional.of(pods.stream().filter(p -> p.mark().isPresent())
                .collect(Collectors.toMap(PodFacts::uid, p -> acted(p).get(), (first, same) -> first)));
        return !acting.getAsBoolean()
                && pods.stream().anyMatch(p -> before.isPresent() && !Optional.ofNullable(before.get().get(p.uid())).equals(acted(p)));
    }
}
