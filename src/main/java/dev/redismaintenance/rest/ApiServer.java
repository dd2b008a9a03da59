package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;

/** The Kubernetes API, called only with the token of the caller. */
interface ApiServer {

    /**
     * @param body a merge patch for PATCH, and a missing node for no body
     * @throws RestException if the API server refuses the request or does not answer
     */
    JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException;
}
