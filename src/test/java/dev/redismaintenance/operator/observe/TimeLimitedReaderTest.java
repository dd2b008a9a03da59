package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.simulation.world.World;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class TimeLimitedReaderTest {

    private final World world = new World(Topology.of(3, 1, 0));

    private NodeReport read(Executor executor, int millisLeft) throws ServerException {
        Endpoint server = new Endpoint(world.cluster.ip("cache-0"), 6379, ConnectionSettings.PLAIN);
        TimeLimitedReader reader = new TimeLimitedReader(
                executor, world.clock(), world.clock().instant().plusMillis(millisLeft));
        return new ServerAnswerCache(reader).nextRound().report(world.cluster, server);
    }

    @Test
    void an_answer_counts_only_before_the_deadline() throws ServerException {
        assertEquals(world.cluster.id("cache-0"), read(Runnable::run, 20).id());
        assertThrows(ServerException.class, () -> read(Runnable::run, 0));
    }

    @Test
    void a_server_that_takes_too_long_is_silent_and_not_stopped() {
        ServerException silence = assertThrows(ServerException.class, () -> read(neverRun -> {}, 20));

        assertEquals(ServerException.Kind.Unreachable, silence.kind());
        assertFalse(silence.nothingListens());
    }

    @Test
    void the_error_of_a_server_keeps_its_kind() {
        world.cluster.trouble("cache-0", ServerException.Kind.AuthenticationFailed, "NOAUTH");

        assertEquals(
                ServerException.Kind.AuthenticationFailed,
                assertThrows(ServerException.class, () -> read(Runnable::run, 20))
                        .kind());
    }
}
