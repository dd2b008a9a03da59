package dev.redismaintenance.rest;

import java.util.Optional;

/**
 * One request, as it came.
 *
 * @param path          encoded, without the query
 * @param query         encoded; empty where there is none
 * @param host          as the caller names it
 * @param authorization never to be shown
 * @param accept        which kinds of answers the caller understands
 */
record Request(
        String method,
        String path,
        String query,
        String host,
        Optional<String> authorization,
        Optional<String> accept,
        String body) {
    @Override
    public String toString() {
        return method + " " + path;
    }
}
