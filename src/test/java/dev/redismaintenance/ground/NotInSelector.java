package dev.redismaintenance.ground;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Applies a label selector {@code KEY notin (VALUES)} to a list request, because fabric8's mock API server ignores such
 * a requirement and logs a warning.
 */
record NotInSelector(ApiPath path, String selector) {
    private static final Pattern NOT_IN = Pattern.compile("(?<key>[^,\\s]+) notin \\((?<values>[^)]*)\\),?");

    /** Returns empty for a watch, and for a request without such a requirement. */
    static Optional<NotInSelector> of(ApiPath path) {
        return path.parameter("labelSelector")
                .filter(selector -> path.parameter("watch").isEmpty()
                        && NOT_IN.matcher(selector).find())
                .map(selector -> new NotInSelector(path, selector));
    }

    /** Returns the request with only the requirements that the mock knows. */
    String requestForMock() {
        String rest = NOT_IN.matcher(selector).replaceAll("").replaceFirst(",$", "");
        String parameter = rest.isEmpty() ? "" : "labelSelector=" + URLEncoder.encode(rest, StandardCharsets.UTF_8);
        return path.collection() + "?" + path.query().replaceFirst("labelSelector=[^&]*", parameter);
    }

    /** Removes the excluded objects from the mock's list. */
    ObjectNode filter(ObjectNode list) {
        list.withArrayProperty("items")
                .removeIf(item -> NOT_IN.matcher(selector).results().anyMatch(rule -> excludes(rule, item)));
        return list;
    }

    private static boolean excludes(MatchResult rule, JsonNode item) {
        JsonNode label = item.path("metadata").path("labels").path(rule.group("key"));
        return label.isTextual() && List.of(rule.group("values").split(",")).contains(label.asText());
    }
}
