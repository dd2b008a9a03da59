package dev.redismaintenance.plan.machine;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of a worker's Ready message that names the pods in which no cluster node was found. The status has no field for them, because
 * earlier versions of the operator and of the Java model cannot read a resource with an unknown field.
 */
public final class IgnoredPods {
    private static final String LEAD = "; ignored, because they are not cluster nodes: ";
    private static final Pattern NAMES = Pattern.compile(Pattern.quote(LEAD) + "([^;]*?)(?: and \\d+ more)?(?:;|$)");
    private static final int NAMED = 10;

    private IgnoredPods() {}

    static String text(List<String> pods) {
        String more = pods.size() > NAMED ? " and " + (pods.size() - NAMED) + " more" : "";
        return pods.isEmpty()
                ? ""
                : LEAD + pods.stream().sorted().limit(NAMED).collect(Collectors.joining(", ")) + more;
    }

    /** Returns the pods that the message names. Further ones follow when these have left. */
    public static List<String> in(String message) {
        Matcher names = NAMES.matcher(message);
        return names.find() ? List.of(names.group(1).split(", ")) : List.of();
    }
}
