package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the Redis users and passwords to try for one server, in the Secrets that its pod refers to. It also explains
 * why none of them has worked. A new instance is created each time the operator reads the state of a cluster.
 */
final class PodLoginCandidates {
    /** The number of passwords to try is limited, because each wrong password adds an entry to the server's ACL log. */
    private static final int MOST_PASSWORDS = 3;

    private final SecretValues secrets;
    private final PodFacts pod;
    private final Map<String, String> unusable = new LinkedHashMap<>();

    PodLoginCandidates(SecretValues secrets, PodFacts pod) {
        this.secrets = secrets;
        this.pod = pod;
    }

    /** One attempt to log in to the server. */
    interface Attempt {
        /** Returns the server's report, or empty if the server refuses the login. */
        Optional<NodeReport> with(Login login) throws ServerException;
    }

    /** Tries the password sources in order until the server accepts a login. A Secret is read only when it is tried. */
    Optional<NodeReport> tryEach(List<PasswordSource> sources, Attempt attempt) throws ServerException {
        Set<String> passwords = new HashSet<>();
        for (PasswordSource source : sources) {
            List<Login> logins = passwords.size() < MOST_PASSWORDS ? read(source) : List.of();
            for (Login login : logins) {
                passwords.add(login.password());
                Optional<NodeReport> report = attempt.with(login);
                if (report.isPresent()) {
                    return report;
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns the logins to try with this password. The default user comes first, because that user usually has all
     * permissions.
     */
    List<Login> read(PasswordSource source) {
        Optional<String> password = value(source);
        if (password.isEmpty()) {
            return List.of();
        }
        String namedBy = source.usedAs() + (isOwn(source) ? " of the pod" : " of its StatefulSet");
        String text = Connections.describe(source.secret(), source.key(), namedBy);
        Optional<String> user = source.user().flatMap(this::name).filter(name -> !name.equals("default"));
        return Stream.of(Optional.<String>empty(), user)
                .distinct()
                .map(one -> new Login(one, password.get(), text, Optional.of(source)))
                .toList();
    }

    private Optional<String> name(PasswordSource.User user) {
        return user instanceof PasswordSource.User.Named named
                ? Optional.of(named.name())
                : value(((PasswordSource.User.InSecret) user).key()).map(String::strip);
    }

    private Optional<String> value(PasswordSource source) {
        try {
            return secrets.value(source);
        } catch (InvalidConnection e) {
            unusable.putIfAbsent(
                    source.secret(),
                    (isOwn(source) ? "Its pod " : "Its StatefulSet ") + (source.certain() ? "reads " : "may read ")
                            + describe(source, source.certain()) + ", but " + e.getMessage());
            return Optional.empty();
        }
    }

    private boolean isOwn(PasswordSource source) {
        return pod.reach().passwords().contains(source);
    }

    /**
     * Returns a message that explains why no login has worked. Returns empty if no password was found to try and no
     * Secret was unusable.
     */
    Optional<String> diagnosis(Endpoint server, List<Login> refused) {
        List<String> tried = refused.stream()
                .flatMap(login -> login.key().stream())
                .distinct()
                .map(this::describeRefused)
                .toList();
        if (tried.isEmpty() && unusable.isEmpty()) {
            return Optional.empty();
        }
        List<String> sentences = new ArrayList<>();
        if (tried.isEmpty()) {
            sentences.add(server + " requires a password");
        } else {
            sentences.add(server + " refuses the password of its pod, which reads " + String.join(", and ", tried));
        }
        sentences.addAll(unusable.values());
        sentences.add(
                tried.isEmpty()
                        ? "To use another Secret or a user, set auth in the annotation " + PodReader.CONNECTION
                        : "If the Secret has changed, give the server the new password: ACL SETUSER default '>NEW-PASSWORD'");
        return Optional.of(String.join(". ", sentences));
    }

    private String describeRefused(PasswordSource source) {
        return describe(source, true)
                + (isOwn(source) ? "" : " after its update")
                + (source.user().isPresent() ? ", also with its user" : "");
    }

    private static String describe(PasswordSource source, boolean withKey) {
        return source.usedAs() + " from the Secret " + source.secret()
                + (withKey ? ", key '" + source.key() + "'" : "");
    }
}
