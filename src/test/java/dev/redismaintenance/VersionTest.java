package dev.redismaintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that the chart, the kustomizations and the docs have the version of pom.xml. These files contain copies of the
 * version, because they must work without a build.
 */
class VersionTest {
    private static final String NUMBER = "(\\d+\\.\\d+\\.\\d+(?:-\\w+(?:\\.\\d+)*)?)";

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "helm; (?m)^version: \"?",
                "helm; (?m)^appVersion: \"?",
                "k8s; app.kubernetes.io/version: \"?",
                "k8s; image: redis-maintenance-operator:",
                "docs; (?:redis-maintenance-operator[:-]|kubectl-rladmin-|newTag: )"
            })
    void every_copy_of_the_version_is_that_of_the_pom(String folder, String before) throws IOException {
        List<Copy> copies = copies(Path.of(folder), before);
        assertFalse(copies.isEmpty(), "no file in " + folder + " matches " + before);
        String version = version();
        assertEquals(
                List.of(),
                copies.stream().filter(copy -> !copy.version().equals(version)).toList(),
                "pom.xml has " + version);
    }

    @Test
    void the_changelog_begins_with_the_version_of_the_pom() throws IOException {
        assertEquals(
                version(), copies(Path.of("CHANGELOG.md"), "(?m)^## ").get(0).version());
    }

    private record Copy(Path file, String version) {}

    private static String version() throws IOException {
        return copies(Path.of("pom.xml"), "(?m)^  <version>").get(0).version();
    }

    private static List<Copy> copies(Path top, String before) throws IOException {
        Pattern pattern = Pattern.compile(before + NUMBER);
        List<Copy> copies = new ArrayList<>();
        try (Stream<Path> files = Files.walk(top)) {
            for (Path file : files.filter(VersionTest::isText).toList()) {
                pattern.matcher(Files.readString(file))
                        .results()
                        .forEach(match -> copies.add(new Copy(file, match.group(1))));
            }
        }
        return copies;
    }

    private static boolean isText(Path file) {
        return file.toString().matches(".*\\.(md|yaml|xml)");
    }
}
