package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * One request, understood.
 *
 * @param parameters what stands in the path in place of the names in braces
 * @param body       a missing node where there is none
 */
record Call(Cluster cluster, CallerClient desk, Map<String, String> parameters, JsonNode body) {
    String parameter(String name) {
        return parameters.get(name);
    }
}
