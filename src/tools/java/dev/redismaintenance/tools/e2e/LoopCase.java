package dev.redismaintenance.tools.e2e;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What {@code E2E_LOOP_CASES} selects: the volumes of the sample cluster, and the pause between a drain and its
 * uncordon.
 */
enum LoopCase {
    MOVABLE_0(Optional.empty(), 0),
    MOVABLE_15(Optional.empty(), 15),
    LOCAL_0(Optional.of(Variation.LOCAL_VOLUMES), 0),
    LOCAL_15(Optional.of(Variation.LOCAL_VOLUMES), 15),
    NONE_0(Optional.of(Variation.NO_VOLUMES), 0),
    NONE_15(Optional.of(Variation.NO_VOLUMES), 15),
    /** The same drains without the operator or a hook, for comparison. */
    CONTROL(Optional.empty(), 0),
    /** The same drains with a tuned preStop hook instead of the operator, for comparison. */
    TUNED_HOOK(Optional.empty(), 0);

    @SuppressWarnings("ImmutableEnumChecker") // An Optional of an enum is immutable.
    private final Optional<Variation> volumes;

    private final int pauseSeconds;

    LoopCase(Optional<Variation> volumes, int pauseSeconds) {
        this.volumes = volumes;
        this.pauseSeconds = pauseSeconds;
    }

    Set<Variation> variations() {
        return Stream.concat(volumes.stream(), Stream.of(Variation.NO_PERSISTENCE))
                .collect(Collectors.toSet());
    }

    Duration pause() {
        return Duration.ofSeconds(pauseSeconds);
    }

    Protection protection() {
        return switch (this) {
            case CONTROL -> Protection.PLAIN;
            case TUNED_HOOK -> Protection.TUNED_HOOK;
            default -> Protection.WEBHOOK;
        };
    }

    String volumes() {
        return volumes.map(kind -> kind == Variation.LOCAL_VOLUMES ? "local" : "none")
                .orElse("movable");
    }
}
