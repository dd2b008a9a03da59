package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PasswordSource;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.gate.Question;
import dev.redismaintenance.server.ConnectionSettings.Tls;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.LoginAddressCheck;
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
 * Connects to each server with the certificates that its container mounts from Secrets, unless the connection settings
 * configure TLS. An instance is used for one observation only, and delegates the login to another {@link LoginStrategy}.
 *
 * <ul>
 * <li>The operator presents to a pod only the certificate that this pod mounts. The operator always verifies the
 *     server's certificate.</li>
 * <li>A server keeps the TLS files with which it was started. The files that last worked for a pod are therefore still
 *     used after their Secret has changed. This also applies to the files that the connection settings name.</li>
 * </ul>
 */
final class PodCertificateLogins implements LoginStrategy {
    /**
     * cert-manager stores the CA certificate under this key, in the Secret of the server's certificate. The operator of
     * OT-CONTAINER-KIT names that key in the pod only if its user asks for it.
     */
    private static final String USUAL_AUTHORITY = "ca.crt";

    private final LoginStrategy logins;
    private final ConnectionChoice choice;
    private final SecretValues secrets;
    private final AcceptedCredentials<Tls> accepted;
    private final Function<PodFacts, LoginAddressCheck> recipients;
    private final Map<List<Object>, Endpoint> used = new ConcurrentHashMap<>();

    PodCertificateLogins(
            LoginStrategy logins,
            ConnectionChoice choice,
            SecretValues secrets,
            AcceptedCredentials<Tls> accepted,
            Function<PodFacts, LoginAddressCheck> recipients) {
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
            present = withServerName(
                    pod, found ? ownFiles(pod) : List.of(server.settings().tls().orElseThrow()));
        } catch (InvalidConnection e) {
            failure = Optional.of(new ServerException(Kind.SettingsInvalid, e.getMessage(), e));
        }
        for (Tls tls : inOrder(pod, present)) {
            try {
                return askWith(tls, pod, server, question);
            } catch (ServerException e) {
                if (!isTlsFailure(e)) {
                    throw e;
                }
                failure = present.indexOf(tls) == 0 ? Optional.of(e) : failure;
            }
        }
        ServerException first = failure.orElseThrow();
        throw found ? new ServerException(first.kind(), first.getMessage() + adviceOnFiles(pod, first), first) : first;
    }

    @Override
    public Endpoint used(PodFacts pod, Endpoint server) {
        return logins.used(pod, used.getOrDefault(List.of(pod.name(), server), server));
    }

    private NodeReport askWith(Tls tls, PodFacts pod, Endpoint server, Question question) throws ServerException {
        boolean own = tls.keyPem().isPresent()
                && !server.settings().tls().flatMap(Tls::keyPem).equals(tls.keyPem());
        Endpoint secured = new Endpoint(
                server.host(), server.port(), server.settings().with(own ? tls.onlyFor(recipients.apply(pod)) : tls));
        used.put(List.of(pod.name(), server), secured);
        NodeReport report = logins.ask(pod, secured, question);
        accepted.remember(pod, tls);
        return report;
    }

    /**
     * A public authority vouches only for a name, so the server must have one of the certificate that its pod mounts.
     * Unlike the certificate itself, the name outlasts a renewal.
     */
    private List<Tls> withServerName(PodFacts pod, List<Tls> settings) throws InvalidConnection {
        if (settings.stream().noneMatch(Tls::lacksIdentity)) {
            return settings;
        }
        Optional<String> name = read(keys(files(pod).certificate())).flatMap(SubjectAlternativeName::firstOf);
        return settings.stream()
                .map(tls -> name.map(tls::expecting).orElse(tls))
                .toList();
    }

    private static boolean isTlsFailure(ServerException e) {
        return e.kind() == Kind.TlsMismatch || e.kind() == Kind.SettingsInvalid;
    }

    /**
     * Returns whether to connect with the TLS files that the pod mounts. The spec of each pod decides, because an
     * update that switches TLS on changes one pod after the other.
     */
    private boolean usesOwnFiles(PodFacts pod, Endpoint server) {
        Listening own = pod.reach().listening();
        boolean listens =
                own.tls() && own.port().filter(port -> port != server.port()).isEmpty();
        return !choice.hasTls()
                && !files(pod).secrets().isEmpty()
                && (listens || server.settings().tls().isPresent());
    }

    /**
     * Orders the TLS files with which the operator tries to connect to a server. Each failed handshake adds a line to
     * the server's log, so the files that last worked come first. After the Secret has changed, its new files come
     * first only now and then, because the server may still use the old ones.
     */
    private List<Tls> inOrder(PodFacts pod, List<Tls> present) {
        Optional<Tls> last = accepted.of(pod)
                .filter(tls -> present.stream().allMatch(one -> one.serverName().equals(tls.serverName())));
        boolean lastFirst = last.isPresent() && (present.contains(last.get()) || !accepted.isRetryDue(pod));
        Stream<Tls> ordered = lastFirst
                ? Stream.concat(last.stream(), present.stream())
                : Stream.concat(present.stream(), last.stream());
        return ordered.distinct().toList();
    }

    /**
     * Returns the TLS settings to try, first with the pod's certificate as the client certificate and then without a
     * client certificate. The second attempt is needed if the private key is encrypted, or if the certificate is valid
     * only for servers.
     */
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

    /**
     * Returns sentences for the error message. They name the Secrets that the operator has used, or the file of the
     * server that the operator cannot read.
     */
    private String adviceOnFiles(PodFacts pod, ServerException failure) {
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
