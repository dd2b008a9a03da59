package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Map;

/** What a caller is told. */
record Response(int status, Map<String, String> headers, String body) {
    private static final int OK = 200;

    static Response of(JsonNode body) {
        return new Response(OK, Map.of(), body.toString());
    }

    /** Some clients of the original read the one key, some the other. */
    static Response of(RestException refusal, Map<String, String> headers) {
        return new Response(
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
