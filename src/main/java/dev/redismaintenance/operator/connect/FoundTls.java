package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.gate.Question;
import dev.redismaintenance.server.ConnectionSettings.Tls;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.PasswordRecipient;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Connects with the certificates that a server's own container mounts from Secrets, unless the connection settings have TLS. It serves one
 * observation, and leaves the login to another {@link Logins}.
 *
 * <ul>
 * <li>A pod is shown only the certificate that it mounts itself, and its own certificate is always verified.</li>
 * <li>A server keeps the files with which it was started. So those that last worked for a pod are still used after their Secret has
 *     changed, also if they are configured.</li>
 * </ul>
 */
final class FoundTls implements Logins {
    /** cert-manager puts the authority beside the certificate, where OT-CONTAINER-KIT names it only on request. */
    private static final String USUAL_AUTHORITY = "ca.crt";

    private final Logins logins;
    private final ConnectionChoice choice;
    private final SecretValues secrets;
    private final AcceptedCredentials<Tls> accepted;
    private final Function<PodFacts, PasswordRecipient> recipients;
    private final Map<List<Object>, Endpoint> used = new ConcurrentHashMap<>();

    FoundTls(
            Logins logins,
            ConnectionChoice choice,
            SecretValues secrets,
            AcceptedCredentials<Tls> accepted,
            Function<PodFacts, PasswordRecipient> recipients) {
        this.logins = logins;
        this.choice = choice;
        this.secrets = secrets;
        this.accepted = accepted;
        this.recipients = recipients;
    }

    @Override
    public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
        boolean found = usesOwnFiles(pod, server);
        if (!choice.leadsTo(pod, server) || (!found && server.settings().tls().isEmpty())) {
            return logins.ask(pod, server, question);
        }
        List<Tls> present = List.of();
        Optional<ServerException> failure = Optional.empty();
        try {
            present = found ? ownFiles(pod) : List.of(server.settings().tls().orElseThrow());
        } catch (InvalidConnection e) {
            failure = Optional.of(new ServerException(Kind.SettingsInvalid, e.getMessage(), e));
        }
        for (Tls tls : inOrder(pod, present)) {
            try {
                return askWith(tls, pod, server, question);
            } catch (ServerException e) {
                if (!isOfTls(e)) {
                    throw e;
                }
                failure = present.indexOf(tls) == 0 ? Optional.of(e) : failure;
            }
        }
        ServerException first = failure.orElseThrow();
        throw found ? new ServerException(first.kind(), first.getMessage() + origin(pod, first), first) : first;
    }

    @Override
    public Endpoint used(PodFacts pod, Endpoint server) {
        return logins.used(pod, used.getOrDefault(List.of(pod.name(), server), server));
    }

    private NodeReport askWith(Tls tls, PodFacts pod, Endpoint server, Question question) throws ServerException {
        boolean own = tls.keyPem().isPresent() && !server.settings().tls().equals(Optional.of(tls));
        Endpoint secured = new Endpoint(
                server.host(), server.port(), server.settings().with(own ? tls.onlyFor(recipients.apply(pod)) : tls));
        used.put(List.of(pod.name(), server), secured);
        NodeReport report = logins.ask(pod, secured, question);
        accepted.remember(pod, tls);
        return report;
    }

    private static boolean isOfTls(ServerException e) {
        return e.kind() == Kind.TlsMismatch || e.kind() == Kind.SettingsInvalid;
    }

    /** An update that switches TLS on reaches one pod after the other, so each pod's own spec counts. */
    private boolean usesOwnFiles(PodFacts pod, Endpoint server) {
        Listening own = pod.reach().listening();
        boolean listens =
                own.tls() && own.port().filter(port -> port != server.port()).isEmpty();
        return !choice.hasTls()
                && !files(pod).secrets().isEmpty()
                && (listens || server.settings().tls().isPresent());
    }

    /** A server logs each failed handshake, so changed files are offered first only now and then. */
    private List<Tls> inOrder(PodFacts pod, List<Tls> present) {
        Optional<Tls> last = accepted.of(pod)
                .filter(tls -> present.stream().allMatch(one -> one.serverName().equals(tls.serverName())));
        boolean lastFirst = last.isPresent() && (present.contains(last.get()) || !accepted.isRetryDue(pod));
        Stream<Tls> ordered = lastFirst
                ? Stream.concat(last.stream(), present.stream())
                : Stream.concat(present.stream(), last.stream());
        return ordered.distinct().toList();
    }

    /** The attempt without a client certificate is for a key that is encrypted, or whose certificate is only for servers. */
    private List<Tls> ownFiles(PodFacts pod) throws InvalidConnection {
        TlsFiles files = files(pod);
        Stream<PasswordSource> beside = keys(files.certificate()).stream()
                .map(key -> new PasswordSource(key.usedAs(), key.secret(), USUAL_AUTHORITY, false));
        List<String> authorities = new ArrayList<>();
        for (PasswordSource key : keys(files.authorities())) {
            secrets.authorities(key).forEach(pem -> authorities.add(pem.strip()));
        }
        read(Stream.concat(keys(files.authority()).stream(), beside).toList()).ifPresent(authorities::add);
        Optional<String> authority = authorities.stream().distinct().reduce((one, other) -> one + "\n" + other);
        Tls anonymous = new Tls(authority, Optional.empty(), Optional.empty(), Optional.empty());
        Optional<String> certificate = read(keys(files.certificate()));
        Optional<String> key = read(keys(files.key()));
        return certificate.isPresent() && key.isPresent()
                ? List.of(new Tls(authority, certificate, key, Optional.empty()), anonymous)
                : List.of(anonymous);
    }

    private static List<PasswordSource> keys(Optional<TlsFiles.File> file) {
        return file.map(TlsFiles.File::keys).orElse(List.of());
    }

    private Optional<String> read(List<PasswordSource> keys) throws InvalidConnection {
        for (PasswordSource key : keys) {
            try {
                Optional<String> value = secrets.value(key);
                if (value.isPresent()) {
                    return value.map(String::strip);
                }
            } catch (InvalidConnection e) {
                throw new InvalidConnection("the pod mounts " + key.usedAs() + " from the Secret " + key.secret()
                        + ", but " + e.getMessage());
            }
        }
        return Optional.empty();
    }

    private static TlsFiles files(PodFacts pod) {
        return pod.reach().container().tls();
    }

    /** Returns which files were used, or what the server has that the operator lacks. */
    private String origin(PodFacts pod, ServerException failure) {
        TlsFiles files = files(pod);
        String configure = ". To use a SECRET with ca.crt, tls.crt and an unencrypted tls.key, "
                + choice.toSet("tls", "{caSecretName: SECRET, certSecretName: SECRET}");
        if (files.encryptedKey() && failure.kind() == Kind.SettingsInvalid) {
            return ". The operator does not read tls-key-file-pass" + configure;
        }
        Optional<TlsFiles.File> unread = files.authorities()
                .filter(directory ->
                        directory.keys().isEmpty() && files.authority().isEmpty());
        if (unread.isPresent()) {
            return ". No Secret has the authorities in " + unread.get().path() + " (tls-ca-cert-dir)" + configure;
        }
        return ". The operator has used the files that the pod mounts from the Secret "
                + String.join(" and ", files(pod).secrets())
                + ". A server keeps those with which it was started: if the Secret has changed since, put the old files back";
    }
}
