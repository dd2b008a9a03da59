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

/**
 * Does the description that is served speak of the calls that there are? That answers are as it says is {@link SchemathesisIT}'s question.
 */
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
    void it_has_every_call_and_no_other() throws IOException {
        JsonNode described = new ObjectMapper().readTree(Api.description()).path("paths");
        TreeSet<String> calls = new TreeSet<>();
        described
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method -> calls.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertEquals(new TreeSet<>(rest.endpoints()), calls);
    }

    @Test
    void it_is_served_to_everybody() {
        Response answer = rest.exchange(RestFixture.request("GET /v1/openapi.json", ""));
        assertEquals(200, answer.status());
        assertEquals("3.0.3", answer.json().path("openapi").asText());
    }
}
