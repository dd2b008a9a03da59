package dev.redismaintenance.tools.bench;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.tools.bench.Stage.Seat;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeoutException;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.SafeEncoder;

/**
 * Runs the atomic migration of Redis 8.4 as a user would, with the fewest tasks. It starts one task per target, in sequence, because a
 * server runs one task at a time.
 */
final class ManualSlotImport implements Contender {
    static final String NAME = "import-by-hand";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Duration out(Stage stage) throws Exception {
        move(stage, stage.x(), stage.a(), Stage.TO_A);
        move(stage, stage.x(), stage.b(), Stage.TO_B);
        return Duration.ZERO;
    }

    @Override
    public Duration back(Stage stage) throws Exception {
        move(stage, stage.a(), stage.x(), Stage.TO_A);
        move(stage, stage.b(), stage.x(), Stage.TO_B);
        return Duration.ZERO;
    }

    static boolean isSupported(Stage stage) {
        try (Jedis jedis = stage.cluster().jedis(stage.x().pod())) {
            return String.valueOf(SafeEncoder.encodeObject(
                            jedis.sendCommand(Protocol.Command.COMMAND, "INFO", "cluster|migration")))
                    .contains("migration");
        }
    }

    private static void move(Stage stage, Seat from, Seat to, SlotRanges slots) throws TimeoutException {
        int[] range = slots.ranges().get(0);
        try (Jedis target = stage.cluster().jedis(to.pod());
                Jedis source = stage.cluster().jedis(from.pod())) {
            String id = String.valueOf(SafeEncoder.encodeObject(target.sendCommand(
                    Protocol.Command.CLUSTER,
                    "MIGRATION",
                    "IMPORT",
                    String.valueOf(range[0]),
                    String.valueOf(range[1]))));
            // The source finishes its side of the task slightly later, and would refuse the next task until then.
            Look.until("import of " + slots, TIMEOUT, () -> ended(target, id) && ended(source, id));
        }
    }

    private static boolean ended(Jedis jedis, String id) {
        List<?> tasks = (List<?>)
                SafeEncoder.encodeObject(jedis.sendCommand(Protocol.Command.CLUSTER, "MIGRATION", "STATUS", "ID", id));
        List<?> task = (List<?>) tasks.get(0);
        Object state = task.get(task.indexOf("state") + 1);
        if (List.of("failed", "canceled").contains(state)) {
            throw new IllegalStateException("the import has " + state + ": " + task);
        }
        return state.equals("completed");
    }
}
