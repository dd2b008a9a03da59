package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.webhook.FailClosedConfiguration.Stored;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link FailClosedConfiguration} up to date. It lists the workloads whose pods must not stop while the
 * webhook does not answer. Every operator pod runs this loop without leader election, because a leader could be the
 * very pod that has stopped answering. The methods are thread-safe, because a write fails if the resourceVersion has
 * changed since the read.
 */
record FailClosedLoop(FailClosedConfiguration configuration, FailClosedWorkloads workloads) {
    private static final Logger LOG = LoggerFactory.getLogger(FailClosedLoop.class);
    /**
     * The limit of attempts in one update. A write may lose a race with other operator pods. If the limit is reached,
     * some other program keeps changing the configuration.
     */
    private static final int MAX_WRITES = 8;

    /**
     * Adds a workload to the configuration with {@code failurePolicy: Fail} as soon as one of its pods is in
     * maintenance or is asked to stop. That pod then stays even if the webhook stops answering. This method sends no
     * request while there is no such workload.
     */
    void addUrgent() throws WebhookProblem {
        Set<FailClosedWorkload> urgent = workloads.urgent();
        if (urgent.isEmpty()) {
            return;
        }
        Stored stored = configuration.read();
        if (FailClosedEntries.failsOpen(stored.first())
                && !FailClosedEntries.read(stored.entries()).containsAll(urgent)) {
            update(present -> {
                Set<FailClosedWorkload> all = new HashSet<>(present);
                all.addAll(urgent);
                return all;
            });
        }
    }

    /** Copies changes of the main configuration into the fail-closed configuration, and adds and removes workloads. */
    void reconcile() throws WebhookProblem {
        if (workloads.equals(FailClosedWorkloads.NONE) && !isReadable()) {
            return;
        }
        update(workloads::next);
    }

    /**
     * Returns whether the operator can read the webhook configuration with {@code failurePolicy: Fail}. A failure is
     * only logged, because an installation that has this feature turned off needs no such configuration.
     */
    private boolean isReadable() {
        try {
            configuration.read();
            return true;
        } catch (WebhookProblem e) {
            LOG.debug("{}", e.getMessage());
            return false;
        }
    }

    private void update(UnaryOperator<Set<FailClosedWorkload>> change) throws WebhookProblem {
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            Stored stored = configuration.read();
            Set<FailClosedWorkload> present = FailClosedEntries.read(stored.entries());
            Set<FailClosedWorkload> next =
                    FailClosedEntries.failsOpen(stored.first()) ? change.apply(present) : Set.of();
            ArrayNode entries = FailClosedEntries.write(stored.first(), next);
            if (entries.isEmpty() ? stored.entries().isEmpty() : entries.equals(stored.entries())) {
                return;
            }
            if (configuration.write(stored, entries)) {
                log("now fail closed", next, present);
                log("no longer fail closed", present, next);
                return;
            }
        }
        throw new WebhookProblem(
                "Something else keeps changing the second configuration of the webhook. Let it ignore that object.");
    }

    private static void log(String change, Set<FailClosedWorkload> these, Set<FailClosedWorkload> except) {
        these.stream()
                .filter(workload -> !except.contains(workload))
                .forEach(workload -> LOG.info("the pods of {}/{} {}", workload.namespace(), workload.name(), change));
    }
}
