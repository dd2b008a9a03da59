package dev.redismaintenance.tier;

import java.util.Optional;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.LifecycleMethodExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/**
 * Keeps a test skipped when its set-up was aborted because a program is missing. JUnit still runs the tear-down, which
 * then finds no fixture to close and would turn the skip into an error. {@code META-INF/services} registers this class
 * for all tests.
 */
public final class SkippedSetUp implements LifecycleMethodExecutionExceptionHandler {
    @Override
    public void handleAfterEachMethodExecutionException(ExtensionContext context, Throwable inTearDown)
            throws Throwable {
        if (!isMissingFixture(context.getExecutionException(), inTearDown)) {
            throw inTearDown;
        }
    }

    @Override
    public void handleAfterAllMethodExecutionException(ExtensionContext context, Throwable inTearDown)
            throws Throwable {
        handleAfterEachMethodExecutionException(context, inTearDown);
    }

    static boolean isMissingFixture(Optional<Throwable> earlier, Throwable inTearDown) {
        return inTearDown instanceof NullPointerException
                && earlier.filter(TestAbortedException.class::isInstance).isPresent();
    }
}
