package dev.redismaintenance.tools.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The median of our rates divided by that of another's, in the same run. A copy, which has one direction only, is compared with the spare
 * that takes over; all else with the slot move.
 */
record Ratio(String server, String against, Direction direction, double value) {
    static final String BY_HAND = "atomic-together";
    static final String TOOL = "cli-best";
    static final String RESYNC = "resync";

    static List<Ratio> all(Options options, Results results) {
        List<Ratio> all = new ArrayList<>();
        for (String server : options.servers()) {
            for (Direction direction : Direction.values()) {
                List.of(TOOL, "cli-atomic", BY_HAND, ManualSlotImport.NAME, RESYNC)
                        .forEach(against -> of(results, server, against, direction).ifPresent(all::add));
            }
        }
        return all;
    }

    static Optional<Ratio> of(Results results, String server, String against, Direction direction) {
        OptionalDouble ours = results.rate(server, against.equals(RESYNC) ? "ours-spare" : "ours", direction);
        OptionalDouble other = results.rate(server, against, against.equals(RESYNC) ? Direction.OUT : direction);
        return ours.isEmpty() || other.isEmpty() ? Optional.empty()
                : Optional.of(new Ratio(server, against, direction, ours.getAsDouble() / other.getAsDouble()));
    }

    @Override
    public String toString() {
        return Text.of("ratio: %s ours/%s %s %.2f", server, against, direction, value);
    }
}
