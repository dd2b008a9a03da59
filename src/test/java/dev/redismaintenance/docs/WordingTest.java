package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that one thing has one name: "node" is a server, so messages and pages call a Kubernetes Node a worker. */
class WordingTest {
    private static final Pattern OTHER_NAME = Pattern.compile("(?<!\\(a |is a |for a |\\| a )Kubernetes [Nn]ode");
    private static final Pattern STRING = Pattern.compile("\"[^\"]*\"");

    @Test
    void no_message_says_kubernetes_node_unless_it_defines_the_worker() throws IOException {
        List<String> found = lines("src/main/java", ".java").stream()
                .flatMap(line -> STRING.matcher(line).results().map(MatchResult::group))
                .filter(OTHER_NAME.asPredicate())
                .toList();
        assertEquals(List.of(), found);
    }

    @Test
    void no_page_says_kubernetes_node_unless_it_defines_the_worker() throws IOException {
        assertEquals(
                List.of(),
                lines("docs", ".md").stream().filter(OTHER_NAME.asPredicate()).toList());
    }

    private static List<String> lines(String folder, String suffix) throws IOException {
        List<String> lines = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of(folder))) {
            for (Path file :
                    files.filter(one -> one.toString().endsWith(suffix)).toList()) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }
}
