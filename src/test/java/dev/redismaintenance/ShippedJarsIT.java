package dev.redismaintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.tier.Core;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Quarkus resolves the libraries of the packaged operator itself, so the class path of the tests does not show their versions. */
@Core
class ShippedJarsIT {
    private static final Path APP = Path.of("target/quarkus-app");
    private static final Set<String> ONLY_FOR_TESTS = Set.of("junit-bom", "awaitility");

    static List<Library> overrides() throws IOException {
        return Library.overrides().stream()
                .filter(override -> !ONLY_FOR_TESTS.contains(override.artifact()))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("overrides")
    void the_packaged_operator_has_the_version_that_the_pom_sets(Library override) throws IOException {
        List<Library> jars = shipped().stream().filter(override::setsVersionOf).toList();
        assertFalse(jars.isEmpty(), "the operator no longer has " + override.name() + ", so remove it from pom.xml");
        assertEquals(
                List.of(),
                jars.stream().filter(jar -> !jar.hasVersionOf(override)).toList());
        assertEquals(List.of(), jars.stream().filter(jar -> !isPackaged(jar)).toList());
    }

    private static boolean isPackaged(Library jar) {
        String file = "%s.%s-%s.jar".formatted(jar.group(), jar.artifact(), jar.version());
        return Stream.of("lib/boot", "lib/main")
                .anyMatch(folder -> Files.exists(APP.resolve(folder).resolve(file)));
    }

    /** Quarkus lists each jar as GROUP:ARTIFACT:CLASSIFIER:TYPE:VERSION. */
    private static List<Library> shipped() throws IOException {
        return Files.readAllLines(APP.resolve("quarkus-app-dependencies.txt")).stream()
                .map(line -> line.split(":"))
                .map(parts -> new Library(parts[0], parts[1], parts[parts.length - 1]))
                .toList();
    }
}
