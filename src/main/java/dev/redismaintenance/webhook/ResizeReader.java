package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Finds the containers that a resize restarts, as the kubelet does ({@code computePodResizeAction}). */
final class ResizeReader {

    private static final ObjectMapper JSON = new ObjectMapper();

    private ResizeReader() {}

    /** @param review the AdmissionReview of an update of {@code pods/resize} */
    static Set<String> restartedContainers(byte[] review) throws IOException {
        JsonNode request = JSON.readTree(review).path("request");
        Map<String, JsonNode> before = new HashMap<>();
        request.at("/oldObject/spec/containers")
                .forEach(container -> before.put(container.path("name").asText(), container));
        Set<String> restarted = new HashSet<>();
        for (JsonNode container : request.at("/object/spec/containers")) {
            String name = container.path("name").asText();
            if (restarts(before.getOrDefault(name, container), container)) {
                restarted.add(name);
            }
        }
        return restarted;
    }

    /** The API server writes each quantity in its canonical form, so equal amounts are equal texts. */
    private static boolean restarts(JsonNode before, JsonNode after) {
        for (JsonNode policy : after.path("resizePolicy")) {
            String resource = policy.path("resourceName").asText();
            boolean changes = !before.at("/resources/limits")
                            .path(resource)
                            .equals(after.at("/resources/limits").path(resource))
                    || !before.at("/resources/requests")
                            .path(resource)
                            .equals(after.at("/resources/requests").path(resource));
            if (changes && policy.path("restartPolicy").asText().equals("RestartContainer")) {
                return true;
            }
        }
        return false;
    }
}
