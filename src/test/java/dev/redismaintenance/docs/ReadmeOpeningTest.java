package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a new user finds the first steps without scrolling. */
class ReadmeOpeningTest {
    private static final int LINES = 45;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(docs/quickstart.md)",
                "kubectl apply -f target/dist/install.yaml",
                "redis-maintenance.dev/automatic=true",
                "kind: NodeMaintenance",
                "`make demo`",
                "`make test`"
            })
    void the_first_lines_show_how_to_install_protect_maintain_and_try(String step) throws IOException {
        assertTrue(
                Files.readAllLines(Path.of("README.md")).stream().limit(LINES).anyMatch(line -> line.contains(step)),
                step);
    }
}
