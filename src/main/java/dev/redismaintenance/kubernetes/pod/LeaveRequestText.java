package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.text.TimeText;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes and parses the pod annotation that stores a {@link LeaveRequest}, such as {@code Drain 2026-01-01T00:00:00Z}.
 * A recreated pod does not have the annotation.
 */
public final class LeaveRequestText {
    public static final String ANNOTATION = "redis-maintenance.dev/asked-to-leave";

    private LeaveRequestText() {}

    public static String write(LeaveRequest request) {
        return request.kind() + " " + request.at();
    }

    /** Returns empty for a malformed text. The next request to stop the pod overwrites such a text. */
    static Optional<LeaveRequest> read(String text) {
        String[] words = text.split(" ", 2);
        return Stream.of(LeaveRequest.Kind.values())
                .filter(kind -> words.length == 2 && kind.name().equals(words[0]) && TimeText.isTime(words[1]))
                .findFirst()
                .map(kind -> new LeaveRequest(kind, Instant.parse(words[1])));
    }
}
