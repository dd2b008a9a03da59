package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.Servers;
import java.util.Optional;

/** Queries a pod that may not run Redis at all. Credentials are sent only after it has demanded them as a Redis server does. */
final class AnonymousFirstQuery {
    private AnonymousFirstQuery() {}

    /**
     * Returns whether an attempt uses the password from the connection settings. Only that password needs the
     * protection of this class, because a password from the pod's own Secrets is sent only on demand anyway.
     */
    static boolean hasLoginOf(Endpoint configured, Endpoint attempt) {
        return configured.settings().password().equals(attempt.settings().password());
    }

    static NodeReport of(Servers servers, ServerAnswerCache answers, Endpoint server) throws ServerException {
        ConnectionSettings settings = server.settings();
        if (settings.password().isPresent()) {
            ConnectionSettings anonymous = new ConnectionSettings(Optional.empty(), Optional.empty(), settings.tls());
            try {
                return answers.report(servers, new Endpoint(server.host(), server.port(), anonymous));
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed && e.kind() != Kind.NotPermitted) {
                    throw e;
                }
            }
        }
        return answers.report(servers, server);
    }
}
