package dev.redismaintenance.operator.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.plan.Step;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedAnswersTest {
    private static final Instant NOW = Instant.EPOCH;

    private final SharedAnswers shared = new SharedAnswers();
    private final ServerAnswers round = shared.begin(NOW);

    @BeforeEach
    void share() {
        shared.share("a", round, NOW);
    }

    private Optional<ServerAnswers> join(String maintenance) {
        return shared.join(maintenance, NOW, Optional.empty());
    }

    @Test
    void each_maintenance_gets_a_round_once() {
        assertEquals(Optional.of(round), join("b"));
        assertEquals(Optional.empty(), join("b"));
        assertEquals(Optional.empty(), join("a"));
    }

    @Test
    void a_maintenance_does_not_get_its_own_round_again_if_old_answers_expired_while_the_servers_answered() {
        ServerAnswers next = shared.begin(NOW);
        shared.expire(NOW);
        shared.share("b", next, NOW);
        assertEquals(Optional.empty(), join("b"));
        assertEquals(Optional.of(next), join("a"));
    }

    @Test
    void a_label_leaves_the_round_valid_and_a_failover_ends_it() {
        shared.forgetAfter(new Step.RemoveMark());
        assertEquals(Optional.of(round), join("b"));
        shared.forgetAfter(new Step.Handover(new NodeId("a".repeat(40)), new NodeId("b".repeat(40))));
        assertEquals(Optional.empty(), join("c"));
    }

    @Test
    void a_round_is_not_shared_after_a_second() {
        assertEquals(Optional.empty(), shared.join("b", NOW.plusSeconds(1), Optional.empty()));
    }

    @Test
    void a_maintenance_that_needs_later_answers_does_not_get_the_round() {
        assertEquals(Optional.empty(), shared.join("b", NOW, Optional.of(System.nanoTime())));
    }
}
