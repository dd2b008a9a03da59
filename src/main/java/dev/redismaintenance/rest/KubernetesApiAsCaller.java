package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;

/** Calls the Kubernetes API with the token of the REST API's caller, and never with the operator's own token. */
interface KubernetesApiAsCaller {

    /**
     * @param body a JSON merge patch if the method is PATCH, or Jackson's MissingNode if the request has no body
     * @throws RestException if the API server refuses the request or does not answer
     */
    JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException;
}
