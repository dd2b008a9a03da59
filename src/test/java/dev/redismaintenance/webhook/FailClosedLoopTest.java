package dev.redismaintenance.webhook;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import dev.redismaintenance.operator.drains.FailClosedWorkloads;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class FailClosedLoopTest {
    private static final FailClosedWorkload CACHE = new FailClosedWorkload("ns", "cache", true);
    private static final FailClosedWorkload QUEUE = new FailClosedWorkload("ns", "queue", true);

    private final Configuration configuration = new Configuration();

    private static final class Configuration implements FailClosedConfiguration {
        private final List<JsonNode> first = FailClosedEntriesTest.first("Ignore", 2);
        private ArrayNode entries = FailClosedEntries.write(first, Set.of());
        private int version;
        private boolean missing;

        @Override
        public Stored read() throws WebhookProblem {
            if (missing) {
                throw new WebhookProblem("It does not exist.");
            }
            return new Stored(String.valueOf(version), entries, first);
        }

        @Override
        public boolean write(Stored read, ArrayNode written) {
            if (!read.version().equals(String.valueOf(version))) {
                return false;
            }
            entries = written;
            version++;
            return true;
        }

        void store(Set<FailClosedWorkload> workloads) {
            write(new Stored(String.valueOf(version), entries, first), FailClosedEntries.write(first, workloads));
        }
    }

    private record Workloads(Set<FailClosedWorkload> urgent, UnaryOperator<Set<FailClosedWorkload>> change)
            implements FailClosedWorkloads {
        @Override
        public Set<FailClosedWorkload> next(Set<FailClosedWorkload> present) {
            return change.apply(present);
        }
    }

    @Test
    void an_urgent_workload_is_added_once_and_removes_no_other() throws WebhookProblem {
        configuration.store(Set.of(QUEUE));
        FailClosedLoop loop = new FailClosedLoop(configuration, new Workloads(Set.of(CACHE), present -> Set.of()));

        loop.addUrgent();
        loop.addUrgent();

        assertEquals(Set.of(CACHE, QUEUE), FailClosedEntries.read(configuration.entries));
        assertEquals(2, configuration.version);
    }

    @Test
    void a_removal_keeps_what_another_pod_has_added_meanwhile() throws WebhookProblem {
        configuration.store(Set.of(QUEUE));
        UnaryOperator<Set<FailClosedWorkload>> queueIsAtRest = present -> {
            if (present.contains(CACHE)) {
                return Set.of(CACHE);
            }
            configuration.store(Set.of(QUEUE, CACHE));
            return Set.of();
        };

        new FailClosedLoop(configuration, new Workloads(Set.of(), queueIsAtRest)).reconcile();

        assertEquals(Set.of(CACHE), FailClosedEntries.read(configuration.entries));
    }

    @Test
    void a_webhook_that_never_fails_closed_empties_the_configuration_and_does_not_miss_it() throws WebhookProblem {
        configuration.store(Set.of(QUEUE));
        FailClosedLoop never = new FailClosedLoop(configuration, FailClosedWorkloads.NONE);
        never.reconcile();
        assertEquals(0, configuration.entries.size());

        configuration.missing = true;

        never.reconcile();
        FailClosedLoop held = new FailClosedLoop(configuration, new Workloads(Set.of(), present -> present));
        held.addUrgent();
        assertThrows(WebhookProblem.class, held::reconcile);
    }
}
