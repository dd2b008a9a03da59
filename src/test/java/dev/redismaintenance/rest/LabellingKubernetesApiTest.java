package dev.redismaintenance.rest;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.kubernetes.ExtraMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LabellingKubernetesApiTest {
    private final List<JsonNode> bodies = new ArrayList<>();
    private final KubernetesApiAsCaller server = new LabellingKubernetesApi(
            (caller, method, path, body) -> {
                bodies.add(body);
                return Json.object().set("status", Json.object().put("allowed", true));
            },
            new ExtraMetadata(Map.of("team", "caches"), Map.of("contact", "a@example.com")));
    private final CallerKubernetesClient client = new CallerKubernetesClient(server, null, "cache");

    @Test
    void a_created_maintenance_has_the_labels_and_annotations_beside_its_own() throws RestException {
        client.create("patch", Json.object().put("own", "kept"), Json.object());

        JsonNode metadata = bodies.get(0).path("metadata");
        assertEquals(Json.object().put("team", "caches"), metadata.path("labels"));
        assertEquals(Json.object().put("own", "kept").put("contact", "a@example.com"), metadata.path("annotations"));
    }

    @Test
    void an_access_review_stays_as_it_is() throws RestException {
        client.requireListPods();

        assertEquals(List.of(), bodies.get(0).findValues("metadata"));
    }
}
