package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the Redis users and passwords to try for one server, in the Secrets and configuration files that its pod refers
 * to. It also explains why none of them has worked. A new instance is created for each observation.
 */
final class PodLoginCandidates {
    /** The number of passwords to try is limited, because each wrong password adds an entry to the server's ACL log. */
    private static final int MOST_PASSWORDS = 3;

    private final SecretValues secrets;
    private final PodConfigurations configurations;
    private final PodFacts pod;
    private final Map<String, String> unusable = new LinkedHashMap<>();

    PodLoginCandidates(SecretValues secrets, PodConfigurations configurations, PodFacts pod) {
        this.configurations = configurations;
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

    /** Tries the passwords in the pod's configuration files. */
    Optional<NodeReport> tryFiles(Attempt attempt) throws ServerException {
        for (Login login : inFiles()) {
            Optional<NodeReport> report = attempt.with(login);
            if (report.isPresent()) {
                return report;
            }
        }
        return Optional.empty();
    }

    /** Returns what the source of a remembered login says now. */
    Optional<Login> presentValueOf(Login last) {
        List<Login> present =
                last.origin() instanceof Login.Origin.SecretKey(PasswordSource key) ? read(key) : inFiles();
        return present.stream()
                .filter(login -> login.user().equals(last.user()))
                .min(Comparator.comparing(login -> !login.isSameAs(last)));
    }

    private List<Login> inFiles() {
        return configurations.passwords(pod).found().stream()
                .map(password -> new Login(
                        Optional.empty(),
                        password.value(),
                        password.source() + " (configuration of the pod)",
                        new Login.Origin.File(password.source())))
                .toList();
    }

    /**
     * Returns the logins to try with this password. The default user comes first, because that user usually has all
     * permissions.
     */
    private List<Login> read(PasswordSource source) {
        Optional<String> password = value(source);
        if (password.isEmpty()) {
            return List.of();
        }
        String namedBy = source.usedAs() + (isOwn(source) ? " of the pod" : " of its StatefulSet");
        String text = Connections.describe(source.secret(), source.key(), namedBy);
        Optional<String> user = source.user().flatMap(this::name).filter(name -> !name.equals("default"));
        return Stream.of(Optional.<String>empty(), user)
                .distinct()
                .map(one -> new Login(one, password.get(), text, new Login.Origin.SecretKey(source)))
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
        List<String> tried =
                refused.stream().flatMap(this::describeRefused).distinct().toList();
        // A Secret that is both a variable and a part of the configuration is named once.
        Stream<String> ofFiles = configurations.passwords(pod).problems().stream()
                .filter(problem ->
                        unusable.keySet().stream().noneMatch(secret -> problem.contains("Secret " + secret + ",")));
        List<String> problems =
                Stream.concat(unusable.values().stream(), ofFiles).toList();
        if (tried.isEmpty() && problems.isEmpty()) {
            return Optional.empty();
        }
        List<String> sentences = new ArrayList<>();
        if (tried.isEmpty()) {
            sentences.add(server + " requires a password");
        } else {
            sentences.add(server + " refuses the password of its pod, which reads " + String.join(", and ", tried));
        }
        sentences.addAll(problems);
        sentences.add(advice(refused));
        return Optional.of(String.join(". ", sentences));
    }

    /**
     * A server may never have used the password that its pod seems to give it. So the advice adds a password only if the
     * clients have it, and never removes one.
     */
    private String advice(List<Login> refused) {
        String annotation = "set auth in the annotation " + PodReader.CONNECTION;
        if (refused.isEmpty()) {
            return "To use another Secret or a user, " + annotation;
        }
        String nameIt = "put the password that the clients use into a Secret, and " + annotation;
        return inFiles().isEmpty()
                ? "If the Secret has changed and the clients use its new value, add it: "
                        + "ACL SETUSER default '>NEW-PASSWORD'. Otherwise " + nameIt
                : "If the configuration has changed since the server started, put the old one back. Otherwise "
                        + nameIt;
    }

    private Stream<String> describeRefused(Login login) {
        return switch (login.origin()) {
            case Login.Origin.SecretKey secret -> Stream.of(describeRefused(secret.key()));
            case Login.Origin.File file -> Stream.of("its configuration from " + file.where());
            case Login.Origin.Settings _ -> Stream.empty();
        };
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
