package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import dev.redismaintenance.operator.drains.Workload;
import dev.redismaintenance.webhook.FailClosedConfiguration.Stored;
import java.util.HashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the second configuration in agreement with the first one and with the workloads. Every operator pod runs one, and none of them
 * leads, because the other pod may be the one that is silent. The methods may run at the same time: each write names the version it read.
 */
record FailClosedLoop(FailClosedConfiguration configuration, FailClosedWorkloads workloads) {
    private static final Logger LOG = LoggerFactory.getLogger(FailClosedLoop.class);
    /** A write may lose races with other pods. More of them mean that something else writes too. */
    private static final int MAX_WRITES = 8;

    /** Adds the workloads whose pods were just asked to leave, or put into maintenance. It sends no request while there are none. */
    void addUrgent() throws WebhookProblem {
        Set<Workload> urgent = workloads.urgent();
        if (urgent.isEmpty()) {
            return;
        }
        Stored stored = configuration.read();
        if (FailClosedEntries.failsOpen(stored.first())
                && !FailClosedEntries.read(stored.entries()).containsAll(urgent)) {
            update(present -> {
                Set<Workload> all = new HashSet<>(present);
                all.addAll(urgent);
                return all;
            });
        }
    }

    /** Copies what has changed in the first configuration, and adds and removes workloads. */
    void reconcile() throws WebhookProblem {
        if (workloads.equals(FailClosedWorkloads.NONE) && !isReadable()) {
            return;
        }
        update(workloads::next);
    }

    /** An installation that never fails closed needs neither the object nor the permission. */
    private boolean isReadable() {
        try {
            configuration.read();
            return true;
        } catch (WebhookProblem e) {
            LOG.debug("{}", e.getMessage());
            return false;
        }
    }

    private void update(UnaryOperator<Set<Workload>> change) throws WebhookProblem {
        for (int writes = 0; writes < MAX_WRITES; writes++) {
            Stored stored = configuration.read();
            Set<Workload> present = FailClosedEntries.read(stored.entries());
            Set<Workload> next = FailClosedEntries.failsOpen(stored.first()) ? change.apply(present) : Set.of();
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

    private static void log(String change, Set<Workload> these, Set<Workload> except) {
        these.stream()
                .filter(workload -> !except.contains(workload))
                .forEach(workload -> LOG.info("the pods of {}/{} {}", workload.namespace(), workload.name(), change));
    }
}
