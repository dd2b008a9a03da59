package dev.redismaintenance.rest;

import com.fasterxml.jackson.databind.JsonNode;
import io.vertx.ext.web.RoutingContext;

/** An error response: an HTTP status, an error code and a message that says what to do. */
final class RestException extends Exception {
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int NOT_ACCEPTABLE = 406;
    static final int CONFLICT = 409;
    static final int TOO_LARGE = 413;
    static final int INTERNAL_ERROR = 500;
    static final int UNAVAILABLE = 503;

    private final int status;
    private final String code;

    /** @param code the {@code error_code} for programs, in the style of Redis Enterprise */
    RestException(int status, String code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    static RestException badRequest(String message) {
        return new RestException(BAD_REQUEST, "invalid_request", message);
    }

    static RestException notFound(String code, String message) {
        return new RestException(NOT_FOUND, code, message);
    }

    static RestException conflict(String message) {
        return new RestException(CONFLICT, "action_in_progress", message);
    }

    static RestException unavailable(String message) {
        return new RestException(UNAVAILABLE, "unavailable", message);
    }

    static RestException unauthorized() {
        return new RestException(
                UNAUTHORIZED,
                "unauthorized",
                "log in with a Kubernetes token, as the password of any user name or as a Bearer token");
    }

    int status() {
        return status;
    }

    /** Sends this error, unless the request already has a response or its connection is closed. */
    void send(RoutingContext context) {
        if (context.response().ended() || context.response().closed()) {
            return;
        }
        if (status == UNAUTHORIZED) {
            // Browsers and Ansible's uri module send a login only after this challenge.
            context.response().putHeader("WWW-Authenticate", "Basic realm=\"Kubernetes token as password\"");
        }
        context.response().setStatusCode(status);
        // Some clients of Redis Enterprise read message, others read description.
        JsonNode body = Json.object()
                .put("error_code", code)
                .put("message", getMessage())
                .put("description", getMessage());
        Json.send(context, body.toString());
    }
}
