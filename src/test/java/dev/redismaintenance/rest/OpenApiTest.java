package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.redismaintenance.rest.RawConnection.Response;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.TreeSet;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that openapi.json lists the endpoints that exist. {@link SchemathesisIT} checks the responses against it. */
class OpenApiTest {
    @TempDir
    static Path certificate;

    @AutoClose
    private final RestFixture rest = new RestFixture(certificate);

    @BeforeAll
    static void createCertificate() {
        KeyPairFiles.in(certificate);
    }

    @Test
    void the_description_has_every_endpoint_and_no_other() throws IOException {
        JsonNode described = new ObjectMapper().readTree(RestRoutes.openApi()).path("paths");
        TreeSet<String> calls = new TreeSet<>();
        described
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method -> calls.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertEquals(new TreeSet<>(rest.endpoints()), calls);
    }

    @Test
    void the_description_is_served_without_a_token() {
        Response answer = rest.exchange(RestFixture.request("GET /v1/openapi.json", ""));
        assertEquals(200, answer.status());
        assertEquals("3.0.3", answer.json().path("openapi").asText());
    }
}
