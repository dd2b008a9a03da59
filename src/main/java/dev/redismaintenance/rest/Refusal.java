package dev.redismaintenance.rest;

/** A call ends with a status that is no success, and a sentence that says what to do. */
final class Refusal extends Exception {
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
    Refusal(int status, String code, String message) {
        super(message, null, false, false);
        this.status = status;
        this.code = code;
    }

    static Refusal badRequest(String message) {
        return new Refusal(BAD_REQUEST, "invalid_request", message);
    }

    static Refusal notFound(String code, String message) {
        return new Refusal(NOT_FOUND, code, message);
    }

    static Refusal conflict(String message) {
        return new Refusal(CONFLICT, "action_in_progress", message);
    }

    static Refusal unauthorized() {
        return new Refusal(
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
