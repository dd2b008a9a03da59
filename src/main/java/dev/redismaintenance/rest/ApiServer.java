package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;

/** The Kubernetes API as a caller may use it, by that caller's own token and by no other. */
interface ApiServer {

    /**
     * @param body JSON, of a PATCH a merge patch; a missing node where there is none
     * @throws Refusal what the API server refuses, with its own words
     */
    JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException;
}
