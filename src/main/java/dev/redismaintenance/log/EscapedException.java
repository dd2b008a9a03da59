package dev.redismaintenance.log;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What is logged in place of an exception with control characters in its text, since the message of an exception cannot be changed. */
final class EscapedException extends Exception {
    private EscapedException(Throwable original) {
        super(ControlCharacters.escaped(original.toString()));
        setStackTrace(original.getStackTrace());
    }

    /** The exception itself where neither it, nor a cause, nor a suppressed one has any: a log of JSON then names its class. */
    static Throwable of(Throwable thrown) {
        return needed(thrown, Collections.newSetFromMap(new IdentityHashMap<>()))
                ? copy(thrown, new IdentityHashMap<>())
                : thrown;
    }

    /** @param seen causes can form a circle */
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

    /** The message begins with the class of the original, so a stack trace reads as that of the original. */
    @Override
    @SuppressWarnings("OverrideThrowableToString")
    public String toString() {
        return getMessage();
    }
}
