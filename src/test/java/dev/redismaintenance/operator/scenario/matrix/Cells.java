package dev.redismaintenance.operator.scenario.matrix;

import java.util.List;
import java.util.stream.Stream;

/**
 * Lists the test cases (cells) in which a server fails during a maintenance. The columns are: the moment of the
 * failure, what replaces the node in maintenance, which server fails, how it fails, whether the operator runs,
 * persistence, replicas of each primary, primaries, server version, and {@code maxConcurrentMoves}.
 */
final class Cells {

    /** Pairwise test cases: every possible pair of values from two of the first seven columns occurs in some line. */
    static final List<Cell> PAIRWISE = parse("""
            handover      replica source        back-empty        stopped none 2 3 redis:8.0  1
            handover      replica target        frozen            stopped aof  1 3 valkey:9.1 1
            handover      replica other-copy    back-with-data    running aof  2 3 redis:8.8  1
            handover      spare   other-primary cut-off           running none 0 3 valkey:8.1 1
            spare-copies  spare   source        cut-off           running aof  1 3 valkey:9.1 1
            spare-copies  spare   target        back-empty        running none 0 3 redis:7.0  1
            spare-copies  spare   other-copy    frozen            stopped none 2 3 redis:8.0  1
            spare-copies  spare   other-primary back-with-data    running aof  1 3 valkey:8.1 1
            key-by-key    slots   source        back-empty        running aof  2 3 valkey:8.1 1
            key-by-key    slots   target        frozen            stopped none 0 3 redis:7.0  1
            key-by-key    slots   other-copy    back-with-data    stopped aof  2 3 valkey:8.1 1
            key-by-key    slots   other-primary cut-off           running aof  1 3 redis:8.0  1
            atomic-valkey slots   source        frozen            running none 0 3 valkey:9.1 1
            atomic-valkey slots   target        back-with-data    stopped aof  1 3 valkey:9.1 1
            atomic-valkey slots   other-copy    cut-off           running none 2 3 valkey:9.1 1
            atomic-valkey slots   other-primary back-empty        running aof  2 3 valkey:9.1 1
            atomic-redis  slots   source        frozen            stopped aof  2 3 redis:8.8  1
            atomic-redis  slots   target        back-empty        stopped aof  0 3 redis:8.8  1
            atomic-redis  slots   other-copy    cut-off           running none 1 3 redis:8.8  1
            atomic-redis  slots   other-primary back-with-data    running aof  2 3 redis:8.8  1
            ready         slots   source        back-empty        stopped none 2 3 redis:8.0  1
            ready         spare   target        cut-off           stopped aof  0 3 redis:8.0  1
            ready         spare   other-copy    frozen            stopped aof  1 3 redis:7.0  1
            ready         replica other-primary back-with-data    running aof  2 3 redis:8.8  1
            pod-away      slots   target        back-with-data    running aof  0 3 valkey:9.1 1
            pod-away      slots   other-copy    frozen            stopped none 2 3 redis:8.8  1
            pod-away      replica other-primary cut-off           stopped aof  1 3 redis:7.0  1
            pod-away      spare   target        back-empty        running none 0 3 valkey:8.1 1
            return        slots   source        back-with-data    running aof  2 3 valkey:9.1 1
            return        replica target        cut-off           stopped aof  2 3 redis:8.0  1
            return        spare   other-copy    back-empty        running none 1 3 valkey:9.1 1
            return        spare   other-primary frozen            stopped none 0 3 redis:8.8  1
            """);

    /**
     * Test cases for a specific combination of three or more values, or for a rarer failure. In most of them, the
     * server that fails has the only current copy of some keys.
     */
    static final List<Cell> CHOSEN = parse("""
            handover      replica source        frozen            running none 1 3 valkey:9.1 1
            handover      spare   source        back-with-data    stopped aof  0 3 redis:7.0  1
            spare-copies  spare   source        back-with-data    running aof  0 3 valkey:9.1 1
            key-by-key    slots   source        cut-off           running aof  1 3 redis:8.0  1
            key-by-key    slots   source        back-with-data    stopped aof  1 3 redis:7.0  1
            key-by-key    slots   target        back-empty        stopped none 1 3 redis:8.0  1
            key-by-key    slots   target        replicas-behind   running aof  1 3 redis:8.0  1
            key-by-key    slots   target        replicas-behind   running aof  1 3 valkey:8.1 1
            key-by-key    slots   source        restarted         running rdb  0 3 redis:7.0  1
            atomic-valkey slots   source        cut-off           running aof  1 3 valkey:9.1 2
            atomic-redis  slots   source        frozen            running aof  1 3 redis:8.8  1
            atomic-redis  slots   source        cut-off           running none 1 3 redis:8.8  1
            atomic-valkey slots   source        frozen            stopped aof  1 3 valkey:9.1 1
            atomic-redis  slots   target        frozen            running none 1 3 redis:8.8  1
            ready         replica target        back-empty        stopped none 1 3 redis:7.0  1
            ready         replica target        restarted         running none 1 3 redis:8.0  1
            ready         replica target        restarted         running rdb  1 3 valkey:9.1 1
            ready         spare   target        restarted         running rdb  0 3 redis:8.0  1
            ready         slots   target        back-empty        running none 1 3 valkey:9.1 1
            ready         slots   target        back-empty        stopped none 1 4 redis:8.8  1
            ready         slots   target        restarted         running rdb  0 3 valkey:9.1 1
            ready         slots   source        restarted         running rdb  0 3 redis:8.0  1
            ready         slots   source        restarted         running rdb  1 3 valkey:9.1 1
            pod-away      replica target        back-empty        running none 1 3 redis:8.0  1
            pod-away      spare   target        back-empty        running aof  0 3 valkey:9.1 1
            return        slots   target        frozen            running aof  1 3 redis:8.0  1
            return        slots   target        frozen            running aof  1 4 redis:8.8  1
            """);

    /** Test cases in which two primaries are in maintenance at once. They run on one worker or on two workers. */
    static final List<Cell> OF_WORKERS = parse("""
            between-failovers replica source        frozen         running none 1 3 valkey:9.1 1
            between-failovers replica target        back-empty     stopped none 1 3 redis:7.0  1
            between-failovers replica other-copy    back-with-data running aof  1 3 redis:8.8  1
            two-ready         replica target        frozen         running aof  1 3 redis:8.0  1
            two-away          replica other-primary back-empty     running none 1 3 valkey:9.1 1
            two-away          replica target        back-with-data stopped aof  2 3 valkey:8.1 1
            """);

    static final List<Cell> WITHOUT_FAILURE = parse("""
            throughout    replica nobody        near-memory-limit running none 1 3 redis:7.0  1
            throughout    spare   nobody        near-memory-limit running aof  0 3 valkey:9.1 1
            throughout    slots   nobody        near-memory-limit running none 0 3 redis:8.8  1
            throughout    slots   nobody        near-memory-limit running aof  0 3 valkey:8.1 1
            throughout    replica nobody        heavy-writes      running aof  2 3 valkey:8.1 1
            throughout    spare   nobody        heavy-writes      running none 1 3 redis:8.8  1
            throughout    slots   nobody        heavy-writes      running none 0 3 redis:8.0  1
            throughout    slots   nobody        heavy-writes      running aof  1 3 valkey:9.1 2
            """);

    static final List<Cell> ALL = Stream.of(PAIRWISE, CHOSEN, OF_WORKERS, WITHOUT_FAILURE)
            .flatMap(List::stream)
            .toList();

    private Cells() {}

    private static List<Cell> parse(String table) {
        return table.lines().map(Cell::parse).toList();
    }
}
