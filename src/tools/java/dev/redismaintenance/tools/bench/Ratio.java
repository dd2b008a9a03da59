package dev.redismaintenance.tools.bench;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The median of our rates divided by that of another's, in the same run. A copy, which has one direction only, is compared with the spare
 * that takes over; all else with the slot move.
 */
record Ratio(String server, String against, Direction direction, double value) {
    static final String BY_HAND = "atomic-together";
    /** This name stands for the fastest of the {@link #TOOL_MODES}. */
    static final String TOOL = "cli-best";
    static final String PIPELINED = "cli-pipeline";
    static final String ATOMIC = "cli-atomic";
    static final String SMALL_JOBS = "cli-atomic-small";
    static final List<String> TOOL_MODES = List.of(PIPELINED, ATOMIC, SMALL_JOBS);
    static final String RESYNC = "resync";

    static List<Ratio> all(Options options, Results results) {
        List<Ratio> all = new ArrayList<>();
        for (String server : options.servers()) {
            for (Direction direction : Direction.values()) {
                List.of(TOOL, SMALL_JOBS, BY_HAND, ManualSlotImport.NAME, RESYNC)
                        .forEach(against -> of(results, server, against, direction).ifPresent(all::add));
            }
        }
        return all;
    }

    static Optional<Ratio> of(Results results, String server, String against, Direction direction) {
        OptionalDouble ours = results.rate(server, against.equals(RESYNC) ? "ours-spare" : "ours", direction);
        String contender = against.equals(TOOL) ? fastestTool(results, server) : against;
        OptionalDouble other = results.rate(server, contender, against.equals(RESYNC) ? Direction.OUT : direction);
        return ours.isEmpty() || other.isEmpty() ? Optional.empty()
                : Optional.of(new Ratio(server, against, direction, ours.getAsDouble() / other.getAsDouble()));
    }

    /** Returns the mode that is fastest over both directions. */
    static String fastestTool(Results results, String server) {
        return TOOL_MODES.stream().max(Comparator.comparingDouble(mode -> results.rate(server, mode, Direction.OUT).orElse(0)
                + results.rate(server, mode, Direction.BACK).orElse(0))).orElseThrow();
    }

    @Override
    public String toString() {
        return Text.of("ratio: %s ours/%s %s %.2f", server, against, direction, value);
    }
}
