package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Reads the lists of the pod in an AdmissionReview: its containers and its conditions. */
record PodReview(JsonNode before, JsonNode after) {

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final Set<String> PREEMPTIONS = Set.of("PreemptionByScheduler", "DeletionByTaintManager");

    static PodReview parse(byte[] review) throws IOException {
        JsonNode request = JSON.readTree(review).path("request");
        return new PodReview(request.path("oldObject"), request.path("object"));
    }

    /** Returns whether a scheduler or the taint controller has announced the deletion, as both do just before it. */
    boolean isPreempted() {
        return before.at("/status/conditions")
                .valueStream()
                .anyMatch(condition -> condition.path("type").asText().equals("DisruptionTarget")
                        && condition.path("status").asText().equals("True")
                        && PREEMPTIONS.contains(condition.path("reason").asText()));
    }

    /**
     * Returns the containers that the kubelet restarts after this update, for another image
     * ({@code containerChanged}) or for other resources ({@code computePodResizeAction}).
     */
    Set<String> restartedContainers() {
        Map<String, JsonNode> earlier = new HashMap<>();
        before.at("/spec/containers")
                .forEach(container -> earlier.put(container.path("name").asText(), container));
        Set<String> restarted = new HashSet<>();
        for (JsonNode container : after.at("/spec/containers")) {
            String name = container.path("name").asText();
            JsonNode old = earlier.getOrDefault(name, container);
            if (!old.path("image").equals(container.path("image")) || isResized(old, container)) {
                restarted.add(name);
            }
        }
        return restarted;
    }

    /** The API server writes each quantity in its canonical form, so equal amounts are equal texts. */
    private boolean isResized(JsonNode old, JsonNode container) {
        return container
                .path("resizePolicy")
                .valueStream()
                .filter(policy -> policy.path("restartPolicy").asText().equals("RestartContainer"))
                .map(policy -> policy.path("resourceName").asText())
                .anyMatch(resource -> !limit(before, old, resource).equals(limit(after, container, resource))
                        || !request(old, resource).equals(request(container, resource)));
    }

    /** A container without a limit of its own has the limit of its pod ({@code GetLimits} in the kubelet). */
    private static JsonNode limit(JsonNode pod, JsonNode container, String resource) {
        JsonNode own = container.at("/resources/limits").path(resource);
        return own.asText("0").equals("0") ? pod.at("/spec/resources/limits").path(resource) : own;
    }

    private static JsonNode request(JsonNode container, String resource) {
        return container.at("/resources/requests").path(resource);
    }
}
