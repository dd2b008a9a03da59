package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Does the description that is served speak of the calls that there are? That answers are as it says is {@link SchemathesisIT}'s question.
 */
class OpenApiTest {
    private final RestFixture rest = new RestFixture();

    @Test
    void it_has_every_call_and_no_other() throws IOException {
        JsonNode described = new ObjectMapper().readTree(Api.description()).path("paths");
        TreeSet<String> calls = new TreeSet<>();
        described
                .properties()
                .forEach(path -> path.getValue()
                        .fieldNames()
                        .forEachRemaining(method -> calls.add(method.toUpperCase(Locale.ROOT) + " " + path.getKey())));
        assertEquals(
                rest.api.routes().stream()
                        .map(r -> r.method() + " " + r.template())
                        .collect(Collectors.toCollection(TreeSet::new)),
                calls);
    }

    @Test
    void it_is_served_to_everybody() {
        Response answer = rest.api.answer(
                new Request("GET", Api.DESCRIPTION, "", "localhost", Optional.empty(), Optional.empty(), ""));
        assertEquals(200, answer.status());
        assertEquals("3.0.3", RestFixture.json(answer).path("openapi").asText());
    }
}
