package dev.redismaintenance.cluster.text;

/** A number with its noun, as a sentence needs it: {@code 1 step}, {@code 2 steps}. */
public final class Plural {
    private Plural() {}

    /** @param noun in the singular; its plural ends with {@code s} */
    public static String of(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
