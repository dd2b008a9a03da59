package dev.redismaintenance.operator.memory;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.server.Endpoint;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Whether the last reconciliation of a resource had nothing to do and nothing to report. Such a resource is idle. Its next reconciliation
 * uses cached lists, and reads them again before any change.
 */
public final class IdleState {
    private volatile Optional<String> idleVersion = Optional.empty();
    private volatile Optional<Baseline> baseline = Optional.empty();

    /**
     * The cheap readings that were taken just before the full observation on which {@code Ready} rests.
     *
     * @param pods the pods of the cluster; empty if a change of any pod counts
     * @param until when the next full observation is due
     */
    public record Baseline(Reading reading, Set<Endpoint> servers, Set<String> pods, Instant until) {}

    /**
     * @param version stays the same while nothing changes about the pods; empty if the informers cannot tell
     * @param answers how some servers see the cluster
     * @param answered the value of {@link System#nanoTime} at the last answer. An observation that began before it may miss what it shows
     */
    public record Reading(
            Optional<Object> version, Set<String> pods, Map<Endpoint, String> answers, Optional<Long> answered) {}

    public boolean isIdle() {
        return idleVersion.isPresent();
    }

    public void rest(NodeMaintenance resource) {
        idleVersion = Optional.of(version(resource));
    }

    /** Returns whether the resource was idle. */
    public boolean wake() {
        boolean wasIdle = isIdle();
        idleVersion = Optional.empty();
        return wasIdle;
    }

    /** Wakes the resource if this is another version of it, which the cached lists may lack. */
    public void wakeIfChanged(NodeMaintenance resource) {
        idleVersion = idleVersion.filter(version(resource)::equals);
    }

    public Optional<Baseline> baseline() {
        return baseline;
    }

    public void setBaseline(Optional<Baseline> other) {
        baseline = other;
    }

    private static String version(NodeMaintenance resource) {
        return resource.getMetadata().getUid() + "/" + resource.getMetadata().getResourceVersion();
    }
}
