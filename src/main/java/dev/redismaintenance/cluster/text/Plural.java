package dev.redismaintenance.cluster.text;

/** Formats a number with its noun: {@code 1 step}, {@code 2 steps}. */
public final class Plural {
    private Plural() {}

    /** @param noun in the singular; its plural ends with {@code s} */
    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
