package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.Servers;
import java.util.Optional;

/**
 * Queries a pod that may not run Redis at all, without leaking the password to another program. The first query has no
 * password. The password is sent only if the pod answers with an authentication or permission error of Redis.
 */
final class AnonymousFirstQuery {
    private AnonymousFirstQuery() {}

    /**
     * Returns whether a login attempt uses the configured password of the cluster, which must not leak to a pod that
     * runs another program. A password from the pod's own Secrets needs no such care, because the operator tries it
     * only after the server has asked for a password.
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
