package dev.redismaintenance.snapshot;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.PlacementRepairProgress;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the progress of a placement repair ({@link PlacementRepairProgress}) to and from the text of an annotation on the
 * ProtectedCluster. Each line begins with a word that says what it records, such as {@code move} or {@code failover}.
 */
public final class RepairRecordText {
    public static final String ANNOTATION = "redis-maintenance.dev/repair";

    private static final String NO_SHARD = "-";

    private RepairRecordText() {}

    public static String write(PlacementRepairProgress record) {
        Stream<String> attempts = record.attempts().stream()
                .map(one -> words(one.failover() ? "failover" : "attachment", one.node(), one.at(), one.run()));
        return Stream.concat(record.change().stream().flatMap(RepairRecordText::lines), attempts)
                .collect(Collectors.joining("\n"));
    }

    private static Stream<String> lines(PlacementRepairProgress.Change change) {
        Stream<String> moves = Stream.concat(Stream.of(change.first()), change.second().stream())
                .map(move -> words(
                        "move",
                        move.node(),
                        move.slot(),
                        move.home().map(String::valueOf).orElse(NO_SHARD)));
        Stream<String> pinned = change.pinned().stream().map(node -> words("pinned", node));
        return Stream.concat(
                Stream.concat(moves, pinned),
                Stream.of(words("change", change.phase(), change.since(), change.written())));
    }

    private static String words(Object... words) {
        return Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
    }

    /**
     * Parses the annotation. A line with an unknown first word is skipped, so that this operator can still read what a
     * later version has written.
     *
     * @throws IllegalArgumentException if a known line cannot be read
     */
    public static PlacementRepairProgress read(String text) {
        List<PlacementRepairProgress.Move> moves = new ArrayList<>();
        List<NodeId> pinned = new ArrayList<>();
        List<PlacementRepairProgress.Attempt> attempts = new ArrayList<>();
        Optional<PlacementRepairProgress.Change> change = Optional.empty();
        try {
            for (String line : text.lines().toList()) {
                String[] words = line.split(" ", -1);
                switch (words[0]) {
                    case "move" -> moves.add(move(words));
                    case "pinned" -> pinned.add(new NodeId(words[1]));
                    case "change" -> change = Optional.of(change(words, moves, pinned));
                    case "failover", "attachment" ->
                        attempts.add(new PlacementRepairProgress.Attempt(
                                words[0].equals("failover"), new NodeId(words[1]), words[3], Instant.parse(words[2])));
                    default -> {}
                }
            }
        } catch (IndexOutOfBoundsException | DateTimeParseException e) {
            throw new IllegalArgumentException("a line is incomplete or has no valid time", e);
        }
        return new PlacementRepairProgress(change, attempts);
    }

    private static PlacementRepairProgress.Move move(String[] words) {
        Optional<Integer> home =
                Optional.of(words[3]).filter(word -> !word.equals(NO_SHARD)).map(Integer::parseUnsignedInt);
        return new PlacementRepairProgress.Move(new NodeId(words[1]), Integer.parseUnsignedInt(words[2]), home);
    }

    private static PlacementRepairProgress.Change change(
            String[] words, List<PlacementRepairProgress.Move> moves, List<NodeId> pinned) {
        return new PlacementRepairProgress.Change(
                moves.get(0),
                moves.stream().skip(1).findFirst(),
                PlacementRepairProgress.Phase.valueOf(words[1]),
                pinned,
                Instant.parse(words[2]),
                Instant.parse(words[3]));
    }
}
