package dev.redismaintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.fabric8.kubernetes.client.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ShippedVersionsTest {
    @Test
    void the_fabric8_client_has_the_version_that_the_pom_names() throws IOException {
        String named = Pattern.compile("<fabric8.version>(.*)</fabric8.version>")
                .matcher(Files.readString(Path.of("pom.xml")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        assertEquals(named, Version.clientVersion());
    }

    @ParameterizedTest
    @MethodSource("dev.redismaintenance.Library#overrides")
    void no_override_is_older_than_the_version_of_quarkus(Library override) throws IOException {
        List<Library> replaced = Library.managedBy(quarkusBom()).stream()
                .filter(override::setsVersionOf)
                .toList();
        assertFalse(override.isBom() && replaced.isEmpty(), "Quarkus has another major version of " + override.name());
        assertEquals(
                List.of(),
                replaced.stream().filter(override::isOlderThan).toList(),
                "Quarkus has a newer version, so remove " + override.name() + " from pom.xml");
    }

    /** Surefire sets the property localRepository. */
    private static Path quarkusBom() throws IOException {
        Library bom = Library.quarkusBom();
        return Path.of(
                System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository"),
                bom.group().replace('.', '/'),
                bom.artifact(),
                bom.version(),
                bom.artifact() + "-" + bom.version() + ".pom");
    }
}
