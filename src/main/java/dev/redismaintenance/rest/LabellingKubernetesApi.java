package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.kubernetes.ExtraMetadata;

/**
 * Adds the configured labels and annotations ({@link ExtraMetadata}) to each NodeMaintenance that the REST API creates.
 * Callers of the REST API cannot set labels or annotations themselves.
 */
record LabellingKubernetesApi(KubernetesApiAsCaller server, ExtraMetadata extra) implements KubernetesApiAsCaller {
    @Override
    public JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException {
        if (!method.equals("POST") || !body.path("kind").asText().equals("NodeMaintenance")) {
            return server.call(caller, method, path, body);
        }
        ObjectNode resource = body.deepCopy();
        ObjectNode metadata = resource.withObjectProperty("metadata");
        extra.labels()
                .forEach((key, value) -> metadata.withObjectProperty("labels").put(key, value));
        extra.annotations()
                .forEach((key, value) ->
                        metadata.withObjectProperty("annotations").put(key, value));
        return server.call(caller, method, path, resource);
    }
}
