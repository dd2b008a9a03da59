package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** @param template of the path; a name in braces stands for one part of it */
record Route(String method, String template, Handler handler) {

    /** What answers. */
    @FunctionalInterface
    interface Handler {
        JsonNode answer(Call call) throws RestException;
    }

    /** What the path says in place of the names; empty where it is another one. */
    Optional<Map<String, String>> match(String path) {
        List<String> wanted = List.of(template.split("/"));
        List<String> given = List.of(path.replaceFirst("/$", "").split("/"));
        if (wanted.size() != given.size()) {
            return Optional.empty();
        }
        Map<String, String> parameters = new HashMap<>();
        for (int i = 0; i < wanted.size(); i++) {
            if (wanted.get(i).startsWith("{")) {
                parameters.put(wanted.get(i).substring(1, wanted.get(i).length() - 1), decoded(given.get(i)));
            } else if (!wanted.get(i).equals(given.get(i))) {
                return Optional.empty();
            }
        }
        return Optional.of(parameters);
    }

    /** What cannot be decoded stays as it is: nothing has such a name. */
    private static String decoded(String part) {
        try {
            return URLDecoder.decode(part.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return part;
        }
    }
}
