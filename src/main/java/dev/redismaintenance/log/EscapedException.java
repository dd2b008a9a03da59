package dev.redismaintenance.log;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A copy of an exception with its control characters escaped. It is needed because the message of an exception cannot be changed. */
final class EscapedException extends Exception {
    private EscapedException(Throwable original) {
        super(ControlCharacters.escaped(original.toString()));
        setStackTrace(original.getStackTrace());
    }

    /**
     * Returns an escaped copy if the exception, a cause or a suppressed exception contains a control character.
     * Otherwise returns the original, so that a JSON log shows the real exception class.
     */
    static Throwable of(Throwable thrown) {
        return needed(thrown, Collections.newSetFromMap(new IdentityHashMap<>()))
                ? copy(thrown, new IdentityHashMap<>())
                : thrown;
    }

    /** @param seen the exceptions that were already visited, because causes can form a cycle */
    private static boolean needed(Throwable thrown, Set<Throwable> seen) {
        return seen.add(thrown)
                && (ControlCharacters.in(thrown.toString())
                        || ControlCharacters.in(thrown.getMessage())
                        || Stream.concat(Stream.ofNullable(thrown.getCause()), Stream.of(thrown.getSuppressed()))
                                .anyMatch(t -> needed(t, seen)));
    }

    private static Throwable copy(Throwable original, Map<Throwable, Throwable> copies) {
        if (copies.containsKey(original)) {
            return copies.get(original);
        }
        Throwable copy = new EscapedException(original);
        copies.put(original, copy);
        Optional.ofNullable(original.getCause()).ifPresent(cause -> copy.initCause(copy(cause, copies)));
        Stream.of(original.getSuppressed()).forEach(suppressed -> copy.addSuppressed(copy(suppressed, copies)));
        return copy;
    }

    /**
     * Returns only the message, which begins with the class name of the original exception. A stack trace therefore
     * looks like the original's.
     */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return getMessage();
    }
}
