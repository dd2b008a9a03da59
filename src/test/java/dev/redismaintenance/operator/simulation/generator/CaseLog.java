package dev.redismaintenance.operator.simulation.generator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Logs what happens in a run, for the message of a failed test. */
final class CaseLog {
    private final List<String> lines = new ArrayList<>();
    private final Map<String, String> latest = new HashMap<>();
    private int second;
    private int changedAt;

    int now() {
        return second;
    }

    void nextSecond() {
        second++;
    }

    void tell(String what) {
        lines.add(second + " s: " + what);
        changedAt = second;
    }

    /** Returns the seconds since the last entry. */
    int quietFor() {
        return second - changedAt;
    }

    /**
     * Logs the state of the subject, unless it equals the state logged last. Durations in the text are ignored in that
     * comparison, so that a growing wait does not fill the log.
     */
    void tellChange(String subject, String state) {
        String before = latest.put(subject, state);
        if (before == null || !(state.equals(before) || withoutDurations(state).equals(withoutDurations(before)))) {
            tell("    " + subject + ": " + state);
        }
    }

    private static String withoutDurations(String text) {
        return text.replaceAll("\\d+ ?(s|seconds?|min|minutes?)\\b", "");
    }

    @Override
    public String toString() {
        return String.join("\n", lines);
    }
}
