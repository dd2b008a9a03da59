package dev.redismaintenance.rest;

/** A call ends with a status that is no success, and a sentence that says what to do. */
final class RestException extends Exception {
    static final int BAD_REQUEST = 400;
    static final int UNAUTHORIZED = 401;
    static final int FORBIDDEN = 403;
    static final int NOT_FOUND = 404;
    static final int METHOD_NOT_ALLOWED = 405;
    static final int NOT_ACCEPTABLE = 406;
    static final int CONFLICT = 409;
    static final int TOO_LARGE = 413;
    static final int UNAVAILABLE = 503;

    private final int status;
    private final String code;

    /** @param code for programs, in the original's style */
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

    static RestException unauthorized() {
        return new RestException(
                UNAUTHORIZED,
                "unauthorized",
                "log in with a Kubernetes token, as the password of any user name or as a Bearer token");
    }

    int status() {
        return status;
    }

    String code() {
        return code;
    }
}
