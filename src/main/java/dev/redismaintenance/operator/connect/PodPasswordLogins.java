package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.gate.Question;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.LoginAddressCheck;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Logs in to each server with the password that its container takes from a Secret or a configuration file, unless
 * the connection settings have a password. An instance is used for one observation only.
 *
 * <ul>
 * <li>A pod is sent only the passwords that its own spec or the template of its StatefulSet refers to. The pod
 *     therefore learns no password that the kubelet would not give to the pod or its replacement.</li>
 * <li>Each server is first queried without a password. No Secret is read for a server that needs no password, and a
 *     program that is no Redis server never receives a password.</li>
 * <li>Once a server has accepted a login, that login is tried first, because servers count and log refused commands and
 *     logins. The login is still used after its Secret has changed or was deleted.</li>
 * </ul>
 */
public final class PodPasswordLogins {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final AcceptedCredentials<Login> accepted;
    private final PodMemory memory;
    private final LongSupplier nanoTime;
    private final long began;
    private final SecretValues secrets;
    private final PodConfigurations configurations;
    private final PasswordRecipients recipients;

    PodPasswordLogins(
            Kubernetes kubernetes,
            String namespace,
            Optional<RequestedConnection> requested,
            PodMemory memory,
            LongSupplier nanoTime) {
        this.memory = memory;
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.accepted = memory.logins();
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.secrets = new SecretValues(kubernetes, namespace);
        this.configurations = new PodConfigurations(secrets, memory.specs());
        this.recipients = new PasswordRecipients(new NamedSecretPolicy(kubernetes, namespace), requested, accepted);
    }

    public LoginStrategy with(ConnectionChoice choice) {
        LoginStrategy secured = new PodCertificateLogins(
                new OwnLogins(choice), choice, secrets, memory.certificates(), this::recipient);
        return recipients.guard(choice, new PodListenerLogins(secured, choice, configurations, memory.listeners()));
    }

    public PasswordRecipients recipients() {
        return recipients;
    }

    private LoginAddressCheck recipient(PodFacts pod) {
        return new PodAddressCheck(kubernetes, namespace, pod, nanoTime, began);
    }

    /**
     * Throws if the API server has failed to deliver a Secret. A server may then have refused the operator only for
     * that reason, so no decision may rest on the servers' answers.
     */
    public void requireSecretsRead() throws KubernetesException {
        secrets.requireRead();
        recipients.requireRead();
    }

    /**
     * Returns whether the exception says that no password from the pod's Secrets has worked. Its message then already
     * explains the failure, so the caller need not add advice.
     */
    public static boolean explains(ServerException e) {
        return e.getCause() instanceof ExplainedLoginFailure;
    }

    private record PodEndpoint(String pod, Endpoint server) {}

    private final class OwnLogins implements LoginStrategy {
        private final ConnectionChoice choice;
        private final Map<PodEndpoint, Endpoint> used = new ConcurrentHashMap<>();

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
            return used.getOrDefault(new PodEndpoint(pod.name(), server), server);
        }
    }

    /** The attempts to log in to one server for one query. */
    private final class Attempts {
        private final PodFacts pod;
        private final Endpoint server;
        private final LoginStrategy.Question question;
        private final Map<PodEndpoint, Endpoint> used;
        private final List<Login> refused = new ArrayList<>();

        Attempts(PodFacts pod, Endpoint server, LoginStrategy.Question question, Map<PodEndpoint, Endpoint> used) {
            this.pod = pod;
            this.server = server;
            this.question = question;
            this.used = used;
        }

        /**
         * Queries the server with the configured password. The only other password that is tried is an earlier value of
         * the same Secret key, which this server has accepted before.
         */
        NodeReport withConfigured() throws ServerException {
            ConnectionSettings settings = server.settings();
            Login present = new Login(
                    settings.user(),
                    settings.password().orElseThrow(),
                    settings.source().orElse(""),
                    new Login.Origin.Settings());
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
            PodLoginCandidates logins = new PodLoginCandidates(secrets, configurations, pod);
            Optional<Login> last = accepted.of(pod).filter(login -> !(login.origin() instanceof Login.Origin.Settings));
            Optional<NodeReport> report = last.isPresent() ? withAccepted(last.get(), logins) : Optional.empty();
            if (report.isPresent()) {
                return report.get();
            }
            NodeReport anonymous;
            try {
                anonymous = question.ask(server);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed
                        && !(e.kind() == Kind.NotPermitted && presentsClientCertificate())) {
                    throw e;
                }
                return withEach(logins)
                        .orElseThrow(() -> logins.diagnosis(server, refused)
                                .filter(text -> e.kind() == Kind.AuthenticationFailed)
                                .map(ExplainedLoginFailure::of)
                                .orElse(e));
            }
            return presentsClientCertificate() && logsInByCertificate(anonymous)
                    ? withEach(logins).orElse(anonymous)
                    : anonymous;
        }

        private Optional<NodeReport> withEach(PodLoginCandidates logins) throws ServerException {
            Optional<NodeReport> report = logins.tryEach(pod.reach().passwords(), login -> logIn(login, false));
            report = report.isPresent() ? report : logins.tryFiles(login -> logIn(login, false));
            return report.isPresent() ? report : logins.tryEach(secrets.ofTemplate(pod), login -> logIn(login, false));
        }

        private boolean presentsClientCertificate() {
            return server.settings()
                    .tls()
                    .flatMap(ConnectionSettings.Tls::certPem)
                    .isPresent();
        }

        /**
         * Returns whether the server logs a TLS client in without a password, as the Redis user that the client's
         * certificate names. The operator still tries the passwords. It presents the server's own certificate, and the
         * user of that certificate is meant for replication at most.
         */
        private static boolean logsInByCertificate(NodeReport report) {
            return report.setting(Setting.TLS_CERTIFICATE_USER)
                    .filter(field -> !field.equals("off"))
                    .isPresent();
        }

        private Optional<NodeReport> withAccepted(Login last, PodLoginCandidates logins) throws ServerException {
            Optional<Login> present = logins.presentValueOf(last);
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
                    Optional.of(recipient(pod)),
                    login.origin() instanceof Login.Origin.File);
            Endpoint endpoint = new Endpoint(server.host(), server.port(), settings);
            PodEndpoint place = new PodEndpoint(pod.name(), server);
            // The login is recorded before the query. It stays in use if the server fails for a reason other than
            // authentication, for example while the server loads its data.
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
