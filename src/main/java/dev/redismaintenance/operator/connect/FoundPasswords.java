package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Logs in with the password that a server's own container takes from a Secret, unless the connection settings have one. It serves one
 * observation.
 *
 * <ul>
 * <li>A pod receives only keys that its own spec refers to, so it learns nothing that the kubelet has not given it.</li>
 * <li>A server is first asked without a password. So one that needs none costs no Secret, and a program that is no server gets none.</li>
 * <li>The key that a pod has accepted is tried first from then on, because servers count and log refused commands and logins.</li>
 * </ul>
 */
public final class FoundPasswords {
    /** Each wrong password is an entry in the server's ACL log. */
    private static final int MOST_PASSWORDS = 3;

    private final Kubernetes kubernetes;
    private final String namespace;
    private final AcceptedSources accepted;
    private final LongSupplier nanoTime;
    private final long began;
    private final SecretValues secrets;

    FoundPasswords(Kubernetes kubernetes, String namespace, AcceptedSources accepted, LongSupplier nanoTime) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.accepted = accepted;
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.secrets = new SecretValues(kubernetes, namespace);
    }

    public Logins with(ConnectionChoice choice) {
        return choice.spec().getAuth() == null ? new OwnLogins(choice) : Logins.CONFIGURED;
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
            if (pod.reach().passwords().isEmpty() || !belongsTo(pod, server)) {
                return question.ask(server);
            }
            Attempts attempts = new Attempts(pod, server, question, used);
            Optional<NodeReport> report =
                    attempts.with(accepted.of(pod).stream().toList());
            if (report.isPresent()) {
                return report.get();
            }
            accepted.forget(pod);
            try {
                return question.ask(server);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed) {
                    throw e;
                }
                return attempts.with(pod.reach().passwords()).orElseThrow(() -> attempts.failure(e));
            }
        }

        @Override
        public Endpoint used(PodFacts pod, Endpoint server) {
            return used.getOrDefault(new Place(pod.name(), server), server);
        }

        /** A pod with hostNetwork shares its address with all programs of its machine, so only its own port counts. */
        private boolean belongsTo(PodFacts pod, Endpoint server) {
            Optional<Integer> own = pod.reach()
                    .listening()
                    .port()
                    .or(() -> Optional.of(choice.port()).filter(port -> !choice.guessed()));
            return pod.at(server.host()) && (!pod.reach().ofMachine() || own.equals(Optional.of(server.port())));
        }
    }

    /** The logins at one server. */
    private final class Attempts {
        private final PodFacts pod;
        private final Endpoint server;
        private final Logins.Question question;
        private final Map<Place, Endpoint> used;
        private final Set<String> sent = new HashSet<>();
        private final List<PasswordSource> refused = new ArrayList<>();
        private final Map<String, String> unusable = new LinkedHashMap<>();

        Attempts(PodFacts pod, Endpoint server, Logins.Question question, Map<Place, Endpoint> used) {
            this.pod = pod;
            this.server = server;
            this.question = question;
            this.used = used;
        }

        Optional<NodeReport> with(List<PasswordSource> sources) throws ServerException {
            for (PasswordSource source : sources) {
                Optional<String> password = sent.size() < MOST_PASSWORDS ? read(source) : Optional.empty();
                Optional<NodeReport> report =
                        password.filter(sent::add).isPresent() ? logIn(source, password.get()) : Optional.empty();
                if (report.isPresent()) {
                    return report;
                }
            }
            return Optional.empty();
        }

        private Optional<String> read(PasswordSource source) {
            try {
                return secrets.value(source);
            } catch (InvalidConnection e) {
                unusable.putIfAbsent(
                        source.secret(),
                        "Its pod " + (source.certain() ? "reads " : "may read ") + describe(source, source.certain())
                                + ", but " + e.getMessage());
                return Optional.empty();
            }
        }

        private Optional<NodeReport> logIn(PasswordSource source, String password) throws ServerException {
            ConnectionSettings settings = new ConnectionSettings(
                    Optional.empty(),
                    Optional.of(password),
                    server.settings().tls(),
                    Optional.of(Connections.describe(source.secret(), source.key(), source.usedAs() + " of the pod")),
                    Optional.of(new RecipientPod(kubernetes, namespace, pod, nanoTime, began)));
            Endpoint login = new Endpoint(server.host(), server.port(), settings);
            Place place = new Place(pod.name(), server);
            // the login also stands if the server fails for another cause, for example while it loads its data
            used.put(place, login);
            try {
                NodeReport report = question.ask(login);
                accepted.remember(pod, source);
                return Optional.of(report);
            } catch (ServerException e) {
                if (e.kind() != Kind.AuthenticationFailed) {
                    throw e;
                }
                used.remove(place);
                refused.add(source);
                return Optional.empty();
            }
        }

        /** @param demand the answer without a password, which stands if the pod's Secrets have none */
        ServerException failure(ServerException demand) {
            if (refused.isEmpty() && unusable.isEmpty()) {
                return demand;
            }
            List<String> sentences = new ArrayList<>();
            if (refused.isEmpty()) {
                sentences.add(server + " requires a password");
            } else {
                List<String> tried =
                        refused.stream().map(s -> describe(s, true)).toList();
                sentences.add(server + " refuses the password of its pod, which reads " + String.join(", and ", tried));
                sentences.add(
                        "A server keeps the password with which it was started. If the Secret has changed since, set the new "
                                + "password on the server, or put the old one back");
            }
            sentences.addAll(unusable.values());
            sentences.add("To use another Secret or a user, set auth in the annotation " + PodReader.CONNECTION
                    + " of the pods or their StatefulSet");
            return new ServerException(
                    Kind.AuthenticationFailed, String.join(". ", sentences), new OwnPasswordFailed());
        }

        private static String describe(PasswordSource source, boolean withKey) {
            return source.usedAs() + " from the Secret " + source.secret()
                    + (withKey ? ", key '" + source.key() + "'" : "");
        }
    }
}
