package dev.redismaintenance.cluster.text;

import java.util.Collection;
import java.util.stream.Collectors;

/** Formats a number with its noun: {@code 1 step}, {@code 2 steps}. */
public final class Plural {
    private static final int NAMED = 3;

    private Plural() {}

    /**
     * Returns the number with its noun.
     *
     * @param noun the singular of a noun that forms its plural with {@code s}
     */
    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Returns the first few names in order, and the number of the others: {@code a, b, c and 27 more}. */
    public static String some(Collection<String> names) {
        return some(names, NAMED);
    }

    public static String some(Collection<String> names, int most) {
        String first = names.stream().sorted().limit(most).collect(Collectors.joining(", "));
        return names.size() > most ? first + " and " + (names.size() - most) + " more" : first;
    }
}
