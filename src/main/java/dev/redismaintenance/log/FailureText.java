package dev.redismaintenance.log;

import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;

/** Describes an exception for a person, without the name of its Java class where the message says enough. */
public final class FailureText {

    private FailureText() {}

    public static String of(Throwable failure) {
        // The message of these two exceptions consists only of the path.
        if (failure instanceof NoSuchFileException) {
            return failure.getMessage() + " does not exist";
        }
        if (failure instanceof AccessDeniedException) {
            return failure.getMessage() + " may not be read";
        }
        return Optional.ofNullable(failure.getMessage())
                .orElse(failure.getClass().getSimpleName());
    }
}
