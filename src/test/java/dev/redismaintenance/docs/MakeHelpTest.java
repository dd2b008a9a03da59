package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The help is the first thing that a contributor reads, so it must be complete and fit a terminal. */
class MakeHelpTest {
    private static final int COLUMNS = 80;
    private static final Pattern TARGET = Pattern.compile("^([a-z0-9-]+):(?!=)", Pattern.MULTILINE);
    private static final Pattern GROUP = Pattern.compile("^[A-Z].*\\n((?:  .*\\n)+)", Pattern.MULTILINE);
    private static final Pattern ENTRY = Pattern.compile("^  (\\S+) +\\S", Pattern.MULTILINE);

    @Test
    void every_target_has_one_line_in_a_group() throws Exception {
        String grouped = String.join("", matches(GROUP, help()));
        assertEquals(matches(TARGET, Files.readString(Path.of("Makefile"))), matches(ENTRY, grouped));
    }

    @Test
    void no_line_is_wider_than_a_terminal() throws Exception {
        assertEquals(
                List.of(),
                help().lines().filter(line -> line.length() > COLUMNS).toList());
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static String help() throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder("make", "help").redirectErrorStream(true);
        // The make that runs the tests would pass on its options, and have this one print its directory.
        builder.environment().keySet().removeAll(List.of("MAKEFLAGS", "MAKELEVEL"));
        Process make = builder.start();
        String output = new String(make.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, make.waitFor(), output);
        return output;
    }
}
