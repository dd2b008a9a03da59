package dev.redismaintenance.operator.memory;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Caches the answers of the servers for one round of observations. Each server is queried once, however many pods are
 * observed. A pod on a worker without power therefore costs one timeout in total, instead of one timeout per
 * maintenance. The class is thread-safe.
 */
public final class ServerAnswerCache {
    private final Map<Endpoint, NodeReport> reports = new ConcurrentHashMap<>();
    private final Map<String, ServerException> silent = new ConcurrentHashMap<>();
    private final Map<Endpoint, Denied> denied = new ConcurrentHashMap<>();
    private final Reader reader;

    /** Asks one server. */
    @FunctionalInterface
    public interface Reader {
        NodeReport report(Servers servers, Endpoint server) throws ServerException;
    }

    public ServerAnswerCache() {
        this(Servers::report);
    }

    public ServerAnswerCache(Reader reader) {
        this.reader = reader;
    }

    /** Returns an empty cache that queries the servers with the same {@link Reader}. */
    public ServerAnswerCache nextRound() {
        return new ServerAnswerCache(reader);
    }

    public NodeReport report(Servers servers, Endpoint server) throws ServerException {
        NodeReport known = reports.get(server);
        if (known != null) {
            return known;
        }
        ServerException earlier = silent.get(server.toString());
        if (earlier != null) {
            throw earlier;
        }
        try {
            NodeReport report = reader.report(servers, server);
            reports.put(server, report);
            return report;
        } catch (ServerException e) {
            if (e.kind() == ServerException.Kind.Unreachable) {
                noteSilence(server, e);
            }
            throw e;
        }
    }

    public void noteSilence(Endpoint server, ServerException why) {
        silent.put(server.toString(), why);
    }

    public Optional<Denied> denied(Endpoint server) {
        return Optional.ofNullable(denied.get(server));
    }

    public void noteDenied(Endpoint server, Denied commands) {
        denied.put(server, commands);
    }
}
