package dev.redismaintenance.kubernetes.pod;

import java.util.function.Supplier;

/**
 * Bounds the work of reading one pod's configuration. Anybody who may write a ConfigMap chooses that input, and a file
 * can include itself, or a script can double a text in each line.
 */
final class ReadingLimits {
    /** The API server stores no larger ConfigMap or Secret. */
    static final int LONGEST_TEXT = 1 << 20;

    static final int DEEPEST = 32;
    static final int MOST_OBJECTS = 16;
    static final int MOST_INCLUDES = 64;
    /** A command or a path costs about as much time as this many characters. */
    static final int STEPS_OF_COMMAND = 200;
    /** One step is one character that is read, copied or compared. The commented redis.conf has 110,000 characters. */
    private static final long MOST_STEPS = 16_000_000;

    private long steps;
    private int depth;

    /** Its message names the limit, and quotes nothing of the input. */
    static final class Exceeded extends RuntimeException {
        private static final long serialVersionUID = 1L;

        Exceeded(String message) {
            super(message);
        }
    }

    void spend(long more) {
        steps += more;
        if (steps > MOST_STEPS) {
            throw new Exceeded("its files and scripts take too many steps to follow");
        }
    }

    /** Counts the text as work, and returns it. */
    String counted(String text) {
        requireShort(text);
        spend(text.length() + 1L);
        return text;
    }

    static void requireShort(CharSequence text) {
        if (text.length() > LONGEST_TEXT) {
            throw new Exceeded("a file or text is larger than 1 MiB");
        }
    }

    <T> T nested(Supplier<T> work) {
        if (++depth > DEEPEST) {
            throw new Exceeded("its files or scripts are nested more than " + DEEPEST + " deep");
        }
        T result = work.get();
        depth--;
        return result;
    }

    /** Returns the text for a regular expression. Each look at a character counts, which ends a search that backtracks. */
    CharSequence metered(String text) {
        return new Metered(text);
    }

    private final class Metered implements CharSequence {
        private final String text;

        Metered(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            spend(1);
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
