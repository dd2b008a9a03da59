package dev.redismaintenance.operator.scenario.matrix;

import dev.redismaintenance.operator.scenario.matrix.Cell.Failure;
import dev.redismaintenance.operator.scenario.matrix.Outcome.Harm;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The risks of which the operator warns in the condition {@code ReducedRedundancy}, each with a pattern for its
 * sentence. Normally, a server failure must do no more harm during a maintenance than without the operator. The tests
 * accept more harm only if such a warning has named that server and that harm.
 */
enum AnnouncedRisk {
    FEWER_VOTERS("Only \\d+ of \\d+ primaries vote: if one of them fails, no replica is promoted"),
    SLOTS_ON_OTHERS("The slots of cache-1 are on [^:]*VICTIM[^:]*: a failure there affects these slots too"),
    JUST_MOVED(
            "The slots of cache-1 are on [^:]*VICTIM[^:]*: a failure there [^.]*can lose keys and writes that have just moved"),
    OPEN_SLOTS(
            "While slots move key by key, a failover at either end leaves slots unavailable until the operator has completed"),
    MOVE_UNKNOWN(
            "A Redis replica that replaces the source does not know of the move: [^.]*keys that have just moved seem to be missing"),
    OLD_DATA(
            "a source that stalls and is replaced can still hand over its old data: [^.]*unless the operator is running"),
    TEMPORARY_REPLICA("The shard of cache-1 has a replica only during the maintenance: .*the last writes can be lost"),
    NO_REPLICA("While the worker is down, VICTIM has no replica"),
    NO_ROOM_TO_RETURN("The return of the slots may be refused: [^;]*VICTIM has room for");

    /**
     * Describes the state of the cluster at the moment when the test makes a server fail.
     *
     * @param victim the pod whose server fails
     * @param ownsSlots whether that server owns slots
     * @param sourceIsEmpty whether the node in maintenance owns no slots, or its pod is deleted
     * @param podAway whether the pod in maintenance is deleted
     */
    record Exposure(String victim, boolean ownsSlots, boolean sourceIsEmpty, boolean podAway) {}

    private final String sentence;

    AnnouncedRisk(String sentence) {
        this.sentence = sentence;
    }

    /** Returns the risks that every message warns of, and that apply to the failing server in its present state. */
    static Set<AnnouncedRisk> namedIn(List<String> messages, Exposure exposure) {
        return Arrays.stream(values())
                .filter(cost -> cost.appliesTo(exposure))
                .filter(cost -> messages.stream()
                        .allMatch(cost.pattern(exposure.victim()).asPredicate()))
                .collect(Collectors.toUnmodifiableSet());
    }

    private Pattern pattern(String victim) {
        return Pattern.compile(sentence.replace("VICTIM", victim + "\\b"));
    }

    private boolean appliesTo(Exposure exposure) {
        return exposure.ownsSlots()
                && switch (this) {
                    case FEWER_VOTERS -> exposure.sourceIsEmpty();
                    case SLOTS_ON_OTHERS,
                            JUST_MOVED,
                            OPEN_SLOTS,
                            MOVE_UNKNOWN,
                            OLD_DATA,
                            TEMPORARY_REPLICA,
                            NO_ROOM_TO_RETURN -> true;
                    case NO_REPLICA -> exposure.podAway();
                };
    }

    boolean excuses(Harm harm, Cell cell, Outcome control) {
        if (harm == Harm.RETURN_REFUSED) {
            return this == NO_ROOM_TO_RETURN;
        }
        boolean lossOfAnEmptyServer = harm != Harm.DOWN_AFTER && cell.failure() == Failure.BACK_EMPTY;
        boolean down = harm == Harm.DOWN_DURING || harm == Harm.DOWN_AFTER;
        boolean atAnEnd = cell.victim() == Cell.Victim.SOURCE || cell.victim() == Cell.Victim.TARGET;
        return switch (this) {
            case FEWER_VOTERS, NO_REPLICA -> harm == Harm.DOWN_DURING || lossOfAnEmptyServer;
            case JUST_MOVED -> cell.duringMigration() && !down;
            case OPEN_SLOTS ->
                cell.duringMigration()
                        && atAnEnd
                        && (cell.operator() == Cell.Operator.STOPPED ? down : harm == Harm.DOWN_DURING);
            case MOVE_UNKNOWN -> harm == Harm.HIDDEN_KEYS && cell.duringMigration() && atAnEnd;
            case TEMPORARY_REPLICA -> harm == Harm.LAST_WRITES && atAnEnd;
            case OLD_DATA ->
                harm == Harm.WRITES
                        && cell.moment() == Cell.Moment.ATOMIC_REDIS
                        && cell.victim() == Cell.Victim.SOURCE
                        && cell.operator() == Cell.Operator.STOPPED;
            case NO_ROOM_TO_RETURN -> false;
            // The failed server also held the slots of the node in maintenance. A loss there is accepted only if the
            // same failure also loses keys or writes in the run without the operator (the control).
            case SLOTS_ON_OTHERS ->
                switch (harm) {
                    case KEYS, HIDDEN_KEYS -> !control.lostKeys().isEmpty();
                    case WRITES, LAST_WRITES -> !control.lostWrites().isEmpty();
                    case DOWN_DURING, DOWN_AFTER, RETURN_REFUSED -> false;
                };
        };
    }
}
