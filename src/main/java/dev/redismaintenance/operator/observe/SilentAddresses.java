package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers for one observation which addresses gave no answer. Each pod on a worker without power costs a timeout, and the observation of
 * that worker would otherwise wait for each of them once per pod.
 */
final class SilentAddresses {
    private final Map<Endpoint, ServerException> failures = new ConcurrentHashMap<>();

    /** A question to a server. */
    interface Question {
        NodeReport ask() throws ServerException;
    }

    NodeReport ask(Endpoint server, Question question) throws ServerException {
        ServerException earlier = failures.get(server);
        if (earlier != null) {
            throw earlier;
        }
        try {
            return question.ask();
        } catch (ServerException e) {
            if (e.kind() == ServerException.Kind.Unreachable) {
                failures.put(server, e);
            }
            throw e;
        }
    }
}
