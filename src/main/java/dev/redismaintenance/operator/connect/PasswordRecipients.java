package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.connect.NamedSecretPolicy.NamedKey;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Decides which pods receive the password of the connection settings. A search also leads to pods that are no members
 * of the cluster, because any pod can claim an owner, and any server can list nodes. A pod receives the password if
 *
 * <ul>
 * <li>the {@link NamedSecretPolicy} allows that, or the author of a {@link RequestedConnection} has chosen the pod;
 * <li>a server that has received the password lists the pod as a healthy node, since that server could pass it on;
 * <li>or the pod has accepted the same password before.
 * </ul>
 *
 * <p>Any other pod is queried as if the settings had no password. An instance is used for one observation.
 */
public final class PasswordRecipients {
    private final NamedSecretPolicy policy;
    private final Optional<RequestedConnection> requested;
    private final AcceptedCredentials<Login> accepted;
    private final Map<List<NamedKey>, Set<String>> listed = new ConcurrentHashMap<>();
    private final Set<Recipient> withheld = ConcurrentHashMap.newKeySet();
    private final Queue<KubernetesException> failures = new ConcurrentLinkedQueue<>();

    private record Recipient(List<NamedKey> login, PodFacts pod, String host, int port) {}

    PasswordRecipients(
            NamedSecretPolicy policy, Optional<RequestedConnection> requested, AcceptedCredentials<Login> accepted) {
        this.policy = policy;
        this.requested = requested;
        this.accepted = accepted;
    }

    /** Returns a strategy that hides the password of the settings from {@code logins} unless the pod may receive it. */
    LoginStrategy guard(ConnectionChoice choice, LoginStrategy logins) {
        AuthSpec auth = choice.spec().getAuth();
        return auth == null ? logins : new Guard(choice, NamedSecretPolicy.keysOf(auth), logins);
    }

    /** Returns whether a pod has become a recipient after it was queried, so that the search has to be repeated. */
    public boolean haveGrown() {
        return withheld.removeIf(this::isListed);
    }

    /** Throws if the API server has failed. A pod may then have received no password only for that reason. */
    public void requireRead() throws KubernetesException {
        KubernetesException failure = failures.peek();
        if (failure != null) {
            throw failure;
        }
    }

    /** A pod with hostNetwork shares its IP address with other programs, so its port has to be listed too. */
    private boolean isListed(Recipient recipient) {
        Set<String> places = listed.getOrDefault(recipient.login(), Set.of());
        if (recipient.pod().reach().ofMachine()) {
            return places.contains(recipient.host() + " " + recipient.port());
        }
        return places.contains(recipient.host())
                || places.contains("pod " + recipient.pod().name());
    }

    /** The address of a failing node may belong to another pod by now, and anyone can begin a handshake. */
    private void noteMembers(List<NamedKey> login, NodeReport report) {
        Set<String> places = listed.computeIfAbsent(login, _ -> ConcurrentHashMap.newKeySet());
        for (NodeRow row : report.rows()) {
            if (row.failing() || row.handshake() || row.addressUnknown()) {
                continue;
            }
            places.add(row.address().host());
            places.add(row.address().host() + " " + row.address().port());
            row.podByHostname().ifPresent(pod -> places.add("pod " + pod));
        }
    }

    private final class Guard implements LoginStrategy {
        private final ConnectionChoice choice;
        private final List<NamedKey> login;
        private final LoginStrategy logins;
        private final Set<List<Object>> sent = ConcurrentHashMap.newKeySet();

        Guard(ConnectionChoice choice, List<NamedKey> login, LoginStrategy logins) {
            this.choice = choice;
            this.login = login;
            this.logins = logins;
        }

        @Override
        public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
            Recipient recipient = new Recipient(login, pod, server.host(), server.port());
            if (!receives(recipient, server)) {
                withheld.add(recipient);
                return askWithoutPassword(pod, server, question);
            }
            sent.add(List.of(pod.name(), server));
            NodeReport report = logins.ask(pod, server, question);
            noteMembers(login, report);
            return report;
        }

        @Override
        public Endpoint used(PodFacts pod, Endpoint server) {
            return logins.used(pod, sent.contains(List.of(pod.name(), server)) ? server : withoutPassword(server));
        }

        @Override
        public LoginStrategy configuredOnly() {
            return new Guard(choice, login, CONFIGURED);
        }

        private boolean receives(Recipient recipient, Endpoint server) {
            if (isListed(recipient)) {
                return true;
            }
            PodFacts pod = recipient.pod();
            boolean ownPort = !pod.reach().ofMachine()
                    || server.port() == choice.port()
                    || pod.reach().listening().port().equals(Optional.of(server.port()));
            return ownPort
                    && (requested.filter(request -> request.chooses(pod)).isPresent()
                            || hasAccepted(pod, server.settings())
                            || isAllowed(pod));
        }

        private boolean hasAccepted(PodFacts pod, ConnectionSettings settings) {
            return accepted.of(pod)
                    .filter(last -> last.user().equals(settings.user())
                            && settings.password().equals(Optional.of(last.password())))
                    .isPresent();
        }

        private boolean isAllowed(PodFacts pod) {
            try {
                for (NamedKey key : login) {
                    if (!policy.allows(pod, key)) {
                        return false;
                    }
                }
                return true;
            } catch (KubernetesException e) {
                failures.add(e);
                return false;
            }
        }

        private NodeReport askWithoutPassword(PodFacts pod, Endpoint server, Question question) throws ServerException {
            try {
                return logins.ask(pod, withoutPassword(server), question);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed) {
                    throw e;
                }
                String secret = choice.spec().getAuth().getSecretName();
                throw ExplainedLoginFailure.of(server + " requires a password, but nothing allows pod " + pod.name()
                        + " to receive the Secret " + secret + " of "
                        + choice.source().orElse(PodReader.CONNECTION)
                        + ". " + policy.advice(pod, secret));
            }
        }

        private static Endpoint withoutPassword(Endpoint server) {
            return new Endpoint(
                    server.host(),
                    server.port(),
                    new ConnectionSettings(
                            Optional.empty(),
                            Optional.empty(),
                            server.settings().tls()));
        }
    }
}
