package dev.redismaintenance.log;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import org.junit.jupiter.api.Test;

class FailureTextTest {
    @Test
    void a_file_that_is_missing_or_closed_is_named_with_its_problem() {
        assertEquals("/tls/tls.key does not exist", FailureText.of(new NoSuchFileException("/tls/tls.key")));
        assertEquals("/tls/tls.key may not be read", FailureText.of(new AccessDeniedException("/tls/tls.key")));
    }

    @Test
    void the_class_is_named_only_if_there_is_no_message() {
        assertEquals("Connection reset", FailureText.of(new IOException("Connection reset")));
        assertEquals("IOException", FailureText.of(new IOException()));
    }
}
