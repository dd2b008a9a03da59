package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.gate.Question;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.PasswordRecipient;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Logs in with the password that a server's own container takes from a Secret, unless the connection settings have one. It serves one
 * observation.
 *
 * <ul>
 * <li>A pod receives only keys that its own spec refers to, or the template of its StatefulSet. So it learns nothing that the kubelet would
 * not give it or its successor.</li>
 * <li>A server is first asked without a password. So one that needs none costs no Secret, and a program that is no server gets none.</li>
 * <li>The login that a pod has accepted is tried first from then on, because servers count and log refused commands and logins. It is
 * still used after its Secret has changed or is gone.</li>
 * </ul>
 */
public final class FoundPasswords {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final AcceptedCredentials<Login> accepted;
    private final AcceptedCredentials<ConnectionSettings.Tls> acceptedTls;
    private final LongSupplier nanoTime;
    private final long began;
    private final SecretValues secrets;

    FoundPasswords(
            Kubernetes kubernetes,
            String namespace,
            AcceptedCredentials<Login> accepted,
            AcceptedCredentials<ConnectionSettings.Tls> acceptedTls,
            LongSupplier nanoTime) {
        this.acceptedTls = acceptedTls;
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.accepted = accepted;
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.secrets = new SecretValues(kubernetes, namespace);
    }

    public Logins with(ConnectionChoice choice) {
        return new FoundTls(new OwnLogins(choice), choice, secrets, acceptedTls, this::recipient);
    }

    private PasswordRecipient recipient(PodFacts pod) {
        return new RecipientPod(kubernetes, namespace, pod, nanoTime, began);
    }

    /** Throws if the API server has failed to deliver a Secret. The servers' answers are then no basis for a decision. */
    public void requireSecretsRead() throws KubernetesException {
        secrets.requireRead();
    }

    /** Returns whether the failure is that of a pod's own password. Its message then has the whole diagnosis. */
    public static boolean explains(ServerException e) {
        return e.getCause() instanceof OwnPasswordFailed;
    }

    private static final class OwnPasswordFailed extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private record Place(String pod, Endpoint server) {}

    private final class OwnLogins implements Logins {
        private final ConnectionChoice choice;
        private final Map<Place, Endpoint> used = new ConcurrentHashMap<>();

        OwnLogins(ConnectionChoice choice) {
            this.choice = choice;
        }

        @Override
        public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
            if (!choice.leadsTo(pod, server)) {
                return question.ask(server);
            }
            Attempts attempts = new Attempts(pod, server, question, used);
            return server.settings().password().isPresent() ? attempts.withConfigured() : attempts.withFound();
        }

        @Override
        public Endpoint used(PodFacts pod, Endpoint server) {
            return used.getOrDefault(new Place(pod.name(), server), server);
        }
    }

    /** The logins at one server. */
    private final class Attempts {
        private final PodFacts pod;
        private final Endpoint server;
        private final Logins.Question question;
        private final Map<Place, Endpoint> used;
        private final List<Login> refused = new ArrayList<>();

        Attempts(PodFacts pod, Endpoint server, Logins.Question question, Map<Place, Endpoint> used) {
            this.pod = pod;
            this.server = server;
            this.question = question;
            this.used = used;
        }

        /** Only an earlier value of the same key replaces a configured password. */
        NodeReport withConfigured() throws ServerException {
            ConnectionSettings settings = server.settings();
            Login present = new Login(
                    settings.user(),
                    settings.password().orElseThrow(),
                    settings.source().orElse(""),
                    Optional.empty());
            Optional<Login> earlier =
                    accepted.of(pod).filter(last -> last.source().equals(present.source()) && !last.isSameAs(present));
            Optional<NodeReport> report =
                    earlier.isPresent() && !accepted.isRetryDue(pod) ? logIn(earlier.get(), true) : Optional.empty();
            if (report.isPresent()) {
                return report.get();
            }
            try {
                NodeReport answer = question.ask(server);
                accepted.remember(pod, present);
                return answer;
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed || earlier.isEmpty()) {
                    throw e;
                }
                return logIn(earlier.get(), true).orElseThrow(() -> e);
            }
        }

        NodeReport withFound() throws ServerException {
            PodLogins logins = new PodLogins(secrets, pod);
            Optional<Login> last = accepted.of(pod).filter(login -> login.key().isPresent());
            Optional<NodeReport> report = last.isPresent() ? withAccepted(last.get(), logins) : Optional.empty();
            if (report.isPresent()) {
                return report.get();
            }
            NodeReport anonymous;
            try {
                anonymous = question.ask(server);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed && !(e.kind() == Kind.NotPermitted && showsCertificate())) {
                    throw e;
                }
                return withEach(logins)
                        .orElseThrow(() -> logins.diagnosis(server, refused)
                                .filter(text -> e.kind() == Kind.AuthenticationFailed)
                                .map(text ->
                                        new ServerException(Kind.AuthenticationFailed, text, new OwnPasswordFailed()))
                                .orElse(e));
            }
            return showsCertificate() && logsInByCertificate(anonymous)
                    ? withEach(logins).orElse(anonymous)
                    : anonymous;
        }

        private Optional<NodeReport> withEach(PodLogins logins) throws ServerException {
            Optional<NodeReport> report = logins.tryEach(pod.reach().passwords(), login -> logIn(login, false));
            return report.isPresent() ? report : logins.tryEach(secrets.ofTemplate(pod), login -> logIn(login, false));
        }

        private boolean showsCertificate() {
            return server.settings()
                    .tls()
                    .flatMap(ConnectionSettings.Tls::certPem)
                    .isPresent();
        }

        /** Such a server demands no password, although the user of its own certificate is meant for replication at most. */
        private static boolean logsInByCertificate(NodeReport report) {
            return report.setting(Setting.TLS_CERTIFICATE_USER)
                    .filter(field -> !field.equals("off"))
                    .isPresent();
        }

        private Optional<NodeReport> withAccepted(Login last, PodLogins logins) throws ServerException {
            Optional<Login> present = logins.read(last.key().orElseThrow()).stream()
                    .filter(login -> login.user().equals(last.user()))
                    .findFirst();
            boolean outdated = present.filter(last::isSameAs).isEmpty();
            Optional<NodeReport> report = outdated && present.isPresent() && accepted.isRetryDue(pod)
                    ? logIn(present.get(), false)
                    : Optional.empty();
            return report.isPresent() ? report : logIn(last, outdated);
        }

        private Optional<NodeReport> logIn(Login login, boolean outdated) throws ServerException {
            if (refused.stream().anyMatch(login::isSameAs)) {
                return Optional.empty();
            }
            ConnectionSettings settings = new ConnectionSettings(
                    login.user(),
                    Optional.of(login.password()),
                    server.settings().tls(),
                    Optional.of((outdated ? "an earlier value of " : "") + login.source()),
                    Optional.of(recipient(pod)));
            Endpoint endpoint = new Endpoint(server.host(), server.port(), settings);
            Place place = new Place(pod.name(), server);
            // the login also stands if the server fails for another cause, for example while it loads its data
            used.put(place, endpoint);
            try {
                NodeReport report = question.ask(endpoint);
                accepted.remember(pod, login);
                return Optional.of(report);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed) {
                    throw e;
                }
                used.remove(place);
                refused.add(login);
                accepted.forget(pod, login::isSameAs);
                return Optional.empty();
            }
        }
    }
}
