package dev.redismaintenance.operator.simulation.generator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What has happened in a run, for the message of a failure. */
final class Story {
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

    /** Returns for how many seconds there was nothing to tell. */
    int quietFor() {
        return second - changedAt;
    }

    /** Tells the state of something if it has changed. Durations in messages are no change. */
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
