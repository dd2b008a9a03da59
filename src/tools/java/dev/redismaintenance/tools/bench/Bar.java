package dev.redismaintenance.tools.bench;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalDouble;

/**
 * One demand and what was measured.
 *
 * @param measured empty where nothing was measured: then it is missed
 * @param least    whether the bound is the least or the most that is allowed
 */
public record Bar(String server, String what, OptionalDouble measured, double bound, boolean least) {
    private static final String OURS = "ours";
    private static final String SPARE = "ours-spare";

    public boolean held() {
        return measured.isPresent() && (least ? measured.getAsDouble() >= bound : measured.getAsDouble() <= bound);
    }

    /** Those that concern the parts that were to be measured. */
    static List<Bar> all(Options options, Results results) {
        List<Bar> bars = new ArrayList<>();
        for (String server : options.servers()) {
            if (options.parts().contains("slots")) {
                slots(results, server, bars);
                clean(results, server, OURS, bars);
            }
            if (options.parts().contains("spare")) {
                clean(results, server, SPARE, bars);
            }
            if (options.parts().contains("handover")) {
                handover(results, server, bars);
            }
        }
        return bars;
    }

    /** Where a person can order the same move of the servers, jobs have to be worth what they cost in time. */
    private static void slots(Results results, String server, List<Bar> bars) {
        // Valkey 9 trades rate for pauses, so the rate is held against the tool with jobs of the same size.
        String tool = results.contenders(server).contains(Ratio.SMALL_JOBS) ? Ratio.SMALL_JOBS : Ratio.TOOL;
        for (Direction direction : Direction.values()) {
            OptionalDouble ratio = Ratio.of(results, server, tool, direction)
                    .map(r -> OptionalDouble.of(r.value())).orElse(OptionalDouble.empty());
            bars.add(new Bar(server, "ours/" + tool + " " + direction, ratio, 1, true));
        }
        OptionalDouble byHand = worst(results, server, Ratio.BY_HAND);
        if (byHand.isPresent()) {
            bars.add(new Bar(server, "longest pause of any round, ms, against half of that by hand",
                    worst(results, server, OURS), byHand.getAsDouble() / 2, false));
        }
    }

    private static void clean(Results results, String server, String contender, List<Bar> bars) {
        List<Measurement> all = results.moves().stream().filter(m -> m.server().equals(server) && m.contender().equals(contender)).toList();
        bars.add(new Bar(server, contender + ": writes lost", sum(all.stream().mapToLong(m -> m.client().lost()).toArray()), 0, false));
        bars.add(new Bar(server, contender + ": errors", sum(all.stream().mapToLong(m -> m.client().failed()).toArray()), 0, false));
    }

    /** The few connections that the ending server resets after the handover are told, but no bar. */
    private static void handover(Results results, String server, List<Bar> bars) {
        List<Outage> ours = results.outages().stream().filter(o -> o.server().equals(server) && o.way().equals(Outage.OURS)).toList();
        bars.add(new Bar(server, "handover: writes lost", sum(ours.stream().mapToLong(o -> o.client().lost()).toArray()), 0, false));
    }

    private static OptionalDouble sum(long[] values) {
        return values.length == 0 ? OptionalDouble.empty() : OptionalDouble.of(java.util.Arrays.stream(values).sum());
    }

    private static OptionalDouble worst(Results results, String server, String contender) {
        return results.moves().stream().filter(m -> m.server().equals(server) && m.contender().equals(contender))
                .mapToDouble(m -> Text.millis(m.client().felt().worst())).max();
    }

    @Override
    public String toString() {
        return Text.of("%-6s %s %s: %s (%s %.2f)", held() ? "held" : "MISSED", server, what,
                measured.isPresent() ? Text.of("%.3f", measured.getAsDouble()) : "not measured", least ? "at least" : "at most", bound);
    }
}
