package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * A parsed request to the REST API.
 *
 * @param parameters the decoded path parameters
 * @param body Jackson's MissingNode if the request has no body
 */
record RestRequest(Cluster cluster, CallerKubernetesClient client, Map<String, String> parameters, JsonNode body) {
    String parameter(String name) {
        return parameters.get(name);
    }
}
