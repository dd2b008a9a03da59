package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Mark;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Fails the test if maintenances wait for each other in a circle. This class reads from the message of each maintenance
 * what that maintenance waits for, as a user would.
 */
final class DeadlockCheck {
    private static final Pattern MAINTENANCE = Pattern.compile(
            "(?:(?<=after )|(?=NodeMaintenance \\S+ (?:\\(pod \\S+\\) )?goes first))NodeMaintenance ([a-z0-9-]+)");
    private static final Pattern CLOSED_POD = Pattern.compile(
            "([a-z0-9-]+)(?: \\(\\d+ of \\d+\\))? cannot take over from \\S+ yet: it is in maintenance");
    /**
     * How often each maintenance in a circle of waits must be reconciled again before the test reports a deadlock. The
     * circle is read from status messages, so an outdated message can fake one for a moment.
     */
    private static final int PASSES = 3;

    private final Map<String, Integer> passesInCircle = new HashMap<>();

    private final Map<String, String> messages = new HashMap<>();

    void planned(String name, String message) {
        messages.put(name, message);
        passesInCircle.computeIfPresent(name, (same, passes) -> passes + 1);
    }

    void check(List<NodeMaintenance> all, Map<String, Mark> marks) {
        Map<String, Set<String>> awaited = new HashMap<>();
        for (NodeMaintenance m : all) {
            String message = message(m);
            Stream<String> closers = names(CLOSED_POD, message)
                    .filter(marks::containsKey)
                    .map(pod -> marks.get(pod).owner());
            awaited.put(
                    m.getMetadata().getName(),
                    Stream.concat(names(MAINTENANCE, message), closers).collect(Collectors.toSet()));
        }
        Set<String> inCircle =
                awaited.keySet().stream().filter(name -> reaches(awaited, name)).collect(Collectors.toSet());
        passesInCircle.keySet().retainAll(inCircle);
        inCircle.forEach(name -> passesInCircle.putIfAbsent(name, 0));
        assertTrue(
                inCircle.isEmpty() || Collections.min(passesInCircle.values()) < PASSES,
                () -> "these wait for each other: "
                        + all.stream()
                                .filter(m -> inCircle.contains(m.getMetadata().getName()))
                                .map(m -> m.getMetadata().getName() + ": " + message(m))
                                .toList());
    }

    private String message(NodeMaintenance m) {
        return messages.getOrDefault(m.getMetadata().getName(), "");
    }

    private static Stream<String> names(Pattern pattern, String message) {
        return message.contains(" goes first") || message.contains(" after ") || message.contains(" yet: ")
                ? pattern.matcher(message).results().map(match -> match.group(1))
                : Stream.empty();
    }

    private static boolean reaches(Map<String, Set<String>> awaited, String start) {
        Set<String> seen = new HashSet<>();
        Deque<String> next = new ArrayDeque<>(awaited.get(start));
        while (!next.isEmpty()) {
            String name = next.remove();
            if (seen.add(name)) {
                next.addAll(awaited.getOrDefault(name, Set.of()));
            }
        }
        return seen.contains(start);
    }
}
