package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;

/** What a caller is told. */
record Answer(int status, Map<String, String> headers, String body) {
    private static final int OK = 200;

    static Answer of(JsonNode body) {
        return new Answer(OK, Map.of(), body.toString());
    }

    /** Some clients of the original read the one key, some the other. */
    static Answer of(Refusal refusal, Map<String, String> headers) {
        return new Answer(
                refusal.status(),
                headers,
                JsonNodeFactory.instance
                        .objectNode()
                        .put("error_code", refusal.code())
                        .put("message", refusal.getMessage())
                        .put("description", refusal.getMessage())
                        .toString());
    }
}
