package dev.redismaintenance.plan.replica;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Story;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A background save also fails if its child process is killed, so no message blames the disk alone. */
class FailedSaveTest {
    private static final String[] ADVICE = {"failed its last background save", "disk space or memory", "BGSAVE"};

    private static Story withFailedSave(int replicas, String pod) {
        Story story = Story.of(Topology.of(3, replicas, 0), "cache-0");
        story.cluster().failSave(pod);
        return story;
    }

    @Test
    void the_only_copy_of_a_shard_is_not_touched() {
        withFailedSave(0, "cache-0").isRefused(Reason.DiskFull, ADVICE).nothingChanged();
    }

    @Test
    void another_primary_is_named() {
        withFailedSave(1, "cache-1").isRefused(Reason.GateRefused, ADVICE).nothingChanged();
    }

    @Test
    void a_replica_takes_nothing_over() {
        Story story = withFailedSave(1, "cache-3");
        story.maintenance().demoteNode(true);
        story.isRefused(Reason.NoEligibleReplica, ADVICE);
    }

    @Test
    void a_primary_with_a_replica_hands_over_and_the_save_is_named() {
        String message = withFailedSave(1, "cache-0").enters().message();
        assertTrue(Stream.of(ADVICE).allMatch(message::contains), message);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void the_node_gets_nothing_back(int replicas) {
        Story story = Story.of(Topology.of(3, replicas, 0), "cache-0").enters();
        story.cluster().failSave("cache-0");
        story.off().isRefused(Reason.CannotRestore, ADVICE);
    }
}
