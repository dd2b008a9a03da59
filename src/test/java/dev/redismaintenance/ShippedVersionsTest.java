package dev.redismaintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.client.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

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
}
