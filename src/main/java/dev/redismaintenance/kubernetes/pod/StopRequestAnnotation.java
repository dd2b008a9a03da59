package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.cluster.text.TimeText;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Writes and parses the pod annotation that stores a {@link StopRequest}, such as {@code Drain 2026-01-01T00:00:00Z}.
 * A recreated pod does not have the annotation.
 */
public final class StopRequestAnnotation {
    public static final String ANNOTATION = "redis-maintenance.dev/asked-to-leave";

    private StopRequestAnnotation() {}

    public static String write(StopRequest request) {
        return request.kind() + " " + request.at();
    }

    /** Returns empty for a malformed text. The next request to stop the pod overwrites such a text. */
    static Optional<StopRequest> read(String text) {
        String[] words = text.split(" ", 2);
        return Stream.of(StopRequest.Kind.values())
                .filter(kind -> words.length == 2 && kind.name().equals(words[0]) && TimeText.isTime(words[1]))
                .findFirst()
                .map(kind -> new StopRequest(kind, Instant.parse(words[1])));
    }
}
