package dev.redismaintenance.operator.connect;

import dev.redismaintenance.server.ServerException;

/** The cause of a failed login whose message has its advice already. */
final class ExplainedLoginFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private ExplainedLoginFailure() {}

    static ServerException of(String message) {
        return new ServerException(ServerException.Kind.AuthenticationFailed, message, new ExplainedLoginFailure());
    }
}
