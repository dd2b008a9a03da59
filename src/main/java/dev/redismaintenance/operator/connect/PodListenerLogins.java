package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.Listener;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Connects at the port and with the TLS files of a server's configuration file, if what the pod's spec says has failed.
 * An instance is used for one observation only, and delegates the login to another {@link LoginStrategy}.
 *
 * <ul>
 * <li>The file comes second, because it may have changed since the server started. For the same reason, what has worked
 *     for a pod is tried first from then on.</li>
 * <li>The file never overrides the connection settings, and never switches TLS off.</li>
 * <li>It does not count with hostNetwork. Whoever writes the file could lead a password to any program of the worker.</li>
 * </ul>
 */
final class PodListenerLogins implements LoginStrategy {
    private static final Set<Kind> WRONG_LISTENER = Set.of(Kind.Unreachable, Kind.TlsMismatch, Kind.NotRedis);

    private final LoginStrategy logins;
    private final ConnectionChoice choice;
    private final PodConfigurations configurations;
    private final AcceptedCredentials<Listener> accepted;
    private final Map<Place, Listener> used = new ConcurrentHashMap<>();

    private record Place(String pod, Endpoint server) {}

    PodListenerLogins(
            LoginStrategy logins,
            ConnectionChoice choice,
            PodConfigurations configurations,
            AcceptedCredentials<Listener> accepted) {
        this.logins = logins;
        this.choice = choice;
        this.configurations = configurations;
        this.accepted = accepted;
    }

    @Override
    public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
        if (pod.reach().ofMachine() || !pod.at(server.host())) {
            return logins.ask(pod, server, question);
        }
        Optional<Listener> last = accepted.of(pod).filter(listener -> mayReplace(server, listener));
        try {
            return last.isPresent() ? askAt(last.get(), pod, server, question) : logins.ask(pod, server, question);
        } catch (ServerException e) {
            if (!WRONG_LISTENER.contains(e.kind())) {
                throw e;
            }
            Listener present = configurations
                    .listener(pod)
                    .found()
                    .filter(listener -> mayReplace(server, listener))
                    .filter(listener ->
                            last.map(tried -> !tried.equals(listener)).orElseGet(() -> differs(pod, server, listener)))
                    .orElseThrow(() -> e);
            return askAt(present, pod, server, question);
        }
    }

    @Override
    public Endpoint used(PodFacts pod, Endpoint server) {
        return Optional.ofNullable(used.get(new Place(pod.name(), server)))
                .map(listener -> logins.used(pod.with(listener), at(listener, server)))
                .orElseGet(() -> logins.used(pod, server));
    }

    /** A port that another node has named is not replaced. The search tries the pod's own port after it. */
    private boolean mayReplace(Endpoint server, Listener listener) {
        return server.port() == listener.port() || (server.port() == choice.port() && !choice.hasPort());
    }

    private boolean differs(PodFacts pod, Endpoint server, Listener listener) {
        return !at(listener, server).equals(server)
                || (listener.tls()
                        && !choice.hasTls()
                        && !listener.files().equals(pod.reach().container().tls()));
    }

    private NodeReport askAt(Listener listener, PodFacts pod, Endpoint server, Question question)
            throws ServerException {
        used.put(new Place(pod.name(), server), listener);
        NodeReport report = logins.ask(pod.with(listener), at(listener, server), question);
        accepted.remember(pod, listener);
        return report;
    }

    private static Endpoint at(Listener listener, Endpoint server) {
        ConnectionSettings settings = server.settings();
        boolean addsTls = listener.tls() && settings.tls().isEmpty();
        return new Endpoint(
                server.host(), listener.port(), addsTls ? settings.with(ConnectionSettings.Tls.PUBLIC) : settings);
    }
}
