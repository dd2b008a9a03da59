package dev.redismaintenance.operator.scenario.matrix;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes one test case of the failure matrix: one failure of one server, the victim, at one moment of a maintenance.
 * The source is the node in maintenance, and the target is the node that takes its place.
 *
 * @param moves the value of {@code maxConcurrentMoves}
 */
record Cell(Moment moment, Way way, Victim victim, Failure failure, Operator operator, Setup setup, int moves) {

    enum Moment {
        HANDOVER,
        SPARE_COPIES,
        KEY_BY_KEY,
        ATOMIC_VALKEY,
        ATOMIC_REDIS,
        READY,
        POD_AWAY,
        RETURN,
        /** One of a worker's two primaries has handed over, and the other primary has not. */
        BETWEEN_FAILOVERS,
        /** Two workers are in maintenance, and the operator has confirmed that both can stop. */
        TWO_READY,
        /** Two workers are in maintenance, and their pods are deleted. */
        TWO_AWAY,
        /** The test case applies a load during the whole maintenance, instead of a failure at one moment. */
        THROUGHOUT;

        boolean movesSlots() {
            return this == KEY_BY_KEY || this == ATOMIC_VALKEY || this == ATOMIC_REDIS;
        }

        boolean maintainsWorkers() {
            return this == BETWEEN_FAILOVERS || this == TWO_READY || this == TWO_AWAY;
        }
    }

    /** What takes the place of the node in maintenance. */
    enum Way {
        REPLICA,
        SPARE,
        SLOTS
    }

    enum Victim {
        SOURCE,
        TARGET,
        OTHER_COPY,
        OTHER_PRIMARY,
        NOBODY
    }

    enum Failure {
        FROZEN,
        BACK_WITH_DATA,
        BACK_EMPTY,
        CUT_OFF,
        /** The server is killed, and starts again before a failover can happen. */
        RESTARTED,
        /**
         * The server is killed shortly after its replicas have stopped receiving its writes. It returns with its data.
         */
        REPLICAS_BEHIND,
        NEAR_MEMORY_LIMIT,
        HEAVY_WRITES;

        boolean needsOwnNetwork() {
            return this == CUT_OFF || this == REPLICAS_BEHIND;
        }

        boolean isLoad() {
            return this == NEAR_MEMORY_LIMIT || this == HEAVY_WRITES;
        }
    }

    enum Operator {
        RUNNING,
        STOPPED
    }

    enum Persistence {
        AOF,
        NONE,
        /** The server has one RDB file, which was saved before the first write of the {@link WriteJournal}. */
        RDB
    }

    /**
     * Describes the Redis cluster of a test case. The run without the operator ({@link Control}) uses an equal cluster.
     */
    record Setup(Persistence persistence, int replicas, int primaries, int spares, String image) {

        /** Returns the moment at which slots move. It depends on whether this server version moves them atomically. */
        Moment slotMethod() {
            return switch (image) {
                case "valkey:9.1" -> Moment.ATOMIC_VALKEY;
                case "redis:8.8" -> Moment.ATOMIC_REDIS;
                default -> Moment.KEY_BY_KEY;
            };
        }
    }

    /** Parses a test case from one line of the tables in {@link Cells}. */
    static Cell parse(String line) {
        String[] words = line.strip().split(" +");
        Way way = value(Way.class, words[1]);
        Failure failure = value(Failure.class, words[3]);
        // Nearly full primaries have no room for more slots, so the slots move to a spare node.
        boolean spare = way == Way.SPARE || (way == Way.SLOTS && failure == Failure.NEAR_MEMORY_LIMIT);
        Setup setup = new Setup(
                value(Persistence.class, words[5]),
                Integer.parseInt(words[6]),
                Integer.parseInt(words[7]),
                spare ? 1 : 0,
                words[8]);
        return new Cell(
                value(Moment.class, words[0]),
                way,
                value(Victim.class, words[2]),
                failure,
                value(Operator.class, words[4]),
                setup,
                Integer.parseInt(words[9]));
    }

    private static <E extends Enum<E>> E value(Class<E> type, String word) {
        return Enum.valueOf(type, word.toUpperCase(Locale.ROOT).replace('-', '_'));
    }

    static String word(Object value) {
        return value.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the values in the order of the table's columns. */
    List<String> words() {
        return Stream.of(
                        moment,
                        way,
                        victim,
                        failure,
                        operator,
                        setup.persistence(),
                        setup.replicas(),
                        setup.primaries(),
                        setup.image(),
                        moves)
                .map(Cell::word)
                .toList();
    }

    /** Returns whether slots are being migrated at the moment of the failure. */
    boolean duringMigration() {
        return moment.movesSlots() || (moment == Moment.RETURN && way == Way.SLOTS);
    }

    /** Returns why this combination of values is impossible, or empty if the combination is possible. */
    Optional<String> obstacle() {
        int replicas = setup.replicas();
        int replicasForOtherCopy = way == Way.REPLICA && moment != Moment.BETWEEN_FAILOVERS ? 2 : 1;
        return Stream.of(
                        when(way == Way.REPLICA && replicas == 0, "no replica can take over"),
                        when(moment == Moment.HANDOVER && way == Way.SLOTS, "a migration has no handover"),
                        when(
                                moment == Moment.HANDOVER && way == Way.SPARE && replicas > 0,
                                "a replica takes over before a spare does"),
                        when(moment == Moment.SPARE_COPIES && way != Way.SPARE, "no spare is used"),
                        when(moment.movesSlots() && way != Way.SLOTS, "no slots move"),
                        when(moment.movesSlots() && moment != setup.slotMethod(), "the server has another method"),
                        when(moment.maintainsWorkers() && way != Way.REPLICA, "replicas replace the pods of workers"),
                        when(
                                (moment == Moment.POD_AWAY || moment == Moment.TWO_AWAY) && victim == Victim.SOURCE,
                                "the source is away"),
                        when(victim == Victim.OTHER_COPY && replicas < replicasForOtherCopy, "there is no other copy"),
                        when(
                                failure == Failure.BACK_WITH_DATA && setup.persistence() == Persistence.NONE,
                                "no data is saved"),
                        when(failure.isLoad() != (victim == Victim.NOBODY), "only a failure has a victim"),
                        when(failure.isLoad() != (moment == Moment.THROUGHOUT), "only a failure has a moment"))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> when(boolean applies, String reason) {
        return applies ? Optional.of(reason) : Optional.empty();
    }

    @Override
    public String toString() {
        return words().stream().collect(Collectors.joining(" "));
    }
}
