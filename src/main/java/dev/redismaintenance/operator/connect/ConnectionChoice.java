package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.TlsSpec;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Who says how the servers are reached? The request; else the annotation of its pod, and while that is away or says nothing, of
 * another pod of its cluster; else that of their StatefulSets. Port and TLS that whoever speaks leaves out are taken from the pod's
 * spec where it says them plainly; else they are 6379 and plain text. Without {@code auth},
 * {@link PodPasswordLogins} logs in.
 *
 * @param spec    complete, its port is set
 * @param source  who speaks, in words; empty where nobody does
 * @param where   port and TLS and where they are from, in words
 * @param guessed whether nobody says the port, and the pod's spec does not either
 * @param unread  an annotation that may not be read, in words
 * @param hasPort whoever speaks has said {@code port}
 * @param hasTls  whoever speaks has said {@code tls}; else {@link PodCertificateLogins} finds the certificates
 * @param bearer  what has or would get the annotation, as arguments of kubectl; empty where the request speaks
 */
public record ConnectionChoice(ConnectionSpec spec, Optional<String> source, String where, boolean guessed, Optional<String> unread,
        boolean hasPort, boolean hasTls, Optional<String> bearer) {
    private static final int DEFAULT_PORT = 6379;
    /** Each read costs a request, and a cluster may have a StatefulSet for each pod. So an earlier read serves for the others. */
    private static final int FRESH_OWNERS = 3;

    private record Said(Optional<ConnectionSpec> spec, Optional<String> source, Optional<String> unread, Optional<String> bearer) {
        Said(Optional<ConnectionSpec> spec, Optional<String> source, Optional<String> unread) {
            this(spec, source, unread, Optional.empty());
        }

        static final Said NOTHING = new Said(Optional.empty(), Optional.empty(), Optional.empty());
    }

    /** @param speakers the pod itself, where there is one, then others of its cluster */
    public static ConnectionChoice of(Kubernetes kubernetes, String namespace, Optional<ConnectionSpec> requested, List<PodFacts> speakers)
            throws KubernetesException, InvalidConnection {
        Said said = requested.isPresent() ? new Said(requested, Optional.of("spec.connection"), Optional.empty()) : annotated(kubernetes, namespace, speakers);
        Listening plain = speakers.stream().map(p -> p.reach().listening()).findFirst().orElse(Listening.UNSAID);
        Optional<String> bearer = said.bearer().or(() -> speakers.stream().findFirst().filter(pod -> requested.isEmpty())
                .map(pod -> pod.reach().statefulSet().map(set -> "StatefulSet " + set).orElse("pod " + pod.name())));
        return complete(said, plain, bearer.map(which -> which.toLowerCase(Locale.ROOT) + " -n " + namespace));
    }

    /** Returns what applies if nothing says otherwise. */
    public static ConnectionChoice defaults() {
        return complete(Said.NOTHING, Listening.UNSAID, Optional.empty());
    }

    private static Said annotated(Kubernetes kubernetes, String namespace, List<PodFacts> speakers) throws KubernetesException, InvalidConnection {
        for (PodFacts pod : speakers) {
            if (pod.connection().isPresent()) {
                Said said = said("pod " + pod.name(), pod.connection().get());
                new NamedSecretPolicy(kubernetes, namespace).requireAllowed(pod, said.spec().orElseThrow());
                return said;
            }
        }
        List<String> owners = speakers.stream().flatMap(p -> p.reach().controller().stream()).filter(Reach.Controller::statefulSet)
                .map(Reach.Controller::name).distinct().toList();
        for (int i = 0; i < owners.size(); i++) {
            String owner = owners.get(i);
            try {
                Optional<String> text =
                        i < FRESH_OWNERS ? kubernetes.connectionOf(namespace, owner) : kubernetes.recentConnectionOf(namespace, owner);
                if (text.isPresent()) {
                    return said("StatefulSet " + owner, text.get());
                }
            } catch (KubernetesException e) {
                e.unlessForbidden();
                return new Said(Optional.empty(), Optional.empty(), Optional.of("the annotation of StatefulSet " + owner
                        + " could not be read: the operator may not get statefulsets"));
            }
        }
        return Said.NOTHING;
    }

    private static Said said(String bearer, String text) throws InvalidConnection {
        return new Said(Optional.of(ConnectionText.read(bearer, text)),
                Optional.of("the annotation " + PodReader.CONNECTION + " of " + bearer), Optional.empty(), Optional.of(bearer));
    }

    private static ConnectionChoice complete(Said said, Listening plain, Optional<String> bearer) {
        ConnectionSpec whole = new ConnectionSpec();
        Optional<Integer> port = said.spec().map(ConnectionSpec::getPort);
        Optional<TlsSpec> tls = said.spec().map(ConnectionSpec::getTls);
        said.spec().map(ConnectionSpec::getAuth).ifPresent(whole::setAuth);
        whole.setPort(port.or(plain::port).orElse(DEFAULT_PORT));
        // of another port than the one that the pod's spec says, nothing is known
        boolean secured = plain.tls() && (port.isEmpty() || plain.port().isEmpty() || port.equals(plain.port()));
        tls.or(() -> secured ? Optional.of(new TlsSpec()) : Optional.empty()).ifPresent(whole::setTls);
        String ofThePod = (plain.port().isPresent() ? ", from " : ", the default: ") + plain.why();
        String withTls = tls.isPresent() ? "with TLS to" : "with TLS, as the pod's spec says, to";
        return new ConnectionChoice(whole, said.source(), (whole.getTls() == null ? "in plain text to" : withTls) + " port "
                + whole.getPort()
                + (port.isPresent() ? "" : ofThePod), port.isEmpty() && plain.port().isEmpty(), said.unread(), port.isPresent(),
                tls.isPresent(), bearer);
    }

    /** Returns the choice for another pod, whose own spec gives what nobody has said. */
    ConnectionChoice at(Listening other) {
        ConnectionSpec said = new ConnectionSpec();
        said.setAuth(spec.getAuth());
        said.setPort(hasPort ? spec.getPort() : null);
        said.setTls(hasTls ? spec.getTls() : null);
        return complete(new Said(Optional.of(said), source, unread), other, bearer);
    }

    /** A pod with hostNetwork shares its address with all programs of its machine, so only its own port counts. */
    boolean leadsTo(PodFacts pod, Endpoint server) {
        Optional<Integer> own = pod.reach().listening().port().or(() -> Optional.of(port()).filter(port -> !guessed));
        return pod.at(server.host()) && (!pod.reach().ofMachine() || own.equals(Optional.of(server.port())));
    }

    /** Returns how to change one field of the settings and keep the others, as a clause. */
    String toSet(String field, String value) {
        Map<String, String> fields = new TreeMap<>();
        Optional.of(port()).filter(port -> source.isPresent()).ifPresent(port -> fields.put("port", String.valueOf(port)));
        Optional.ofNullable(spec.getAuth()).ifPresent(auth -> fields.put("auth", Serialization.asJson(auth)));
        Optional.ofNullable(spec.getTls()).filter(tls -> hasTls).ifPresent(tls -> fields.put("tls", Serialization.asJson(tls)));
        fields.put(field, value);
        String whole = fields.entrySet().stream().map(e -> e.getKey() + ": " + e.getValue()).collect(Collectors.joining(", ", "{", "}"));
        return bearer.map(which -> "run: kubectl annotate --overwrite " + which + " " + ShellText.quote(PodReader.CONNECTION + "=" + whole))
                .orElse("set " + field + ": " + value);
    }

    /** Returns whether the error shows that the pod runs no cluster node. Another program may answer beside the server, as exporters do. */
    public boolean showsNoClusterNode(PodFacts pod, ServerException e) {
        Listening own = pod.reach().listening();
        boolean rightPort = guessed || own.port().equals(Optional.of(port()));
        return e.noClusterNode() && (e.kind() != ServerException.Kind.NotRedis || (rightPort && !own.server()));
    }

    public int port() {
        return spec.getPort();
    }

    /** What to add to the message when the connection fails: where it came from, and how to say it otherwise. */
    public String blame(ServerException.Kind kind) {
        return switch (kind) {
            case Unreachable, TlsMismatch, NotRedis -> ". The operator tried to connect " + where + origin("If that is wrong, set");
            case AuthenticationFailed, SettingsInvalid -> origin("The connection settings belong in");
            case Sentinel, Unsupported, NotClusterMode, NotPermitted, Loading, OutOfMemory, Refused -> "";
        };
    }

    private String origin(String advice) {
        return ". " + source.map(who -> "The connection settings come from " + who)
                .orElse(advice + " the annotation " + PodReader.CONNECTION) + unread.map(u -> " (" + u + ")").orElse("");
    }

    /** What a person has to do differs by what went wrong. */
    public Trouble trouble(ServerException e) {
        return new Trouble(switch (e.kind()) {
            case Unreachable -> Reason.NodeUnreachable;
            case Loading -> Reason.ServerLoading;
            case Refused, OutOfMemory -> Reason.ServerRefuses;
            case NotRedis, Sentinel, Unsupported -> Reason.ServerUnsupported;
            case AuthenticationFailed -> Reason.AuthenticationFailed;
            case TlsMismatch -> Reason.TlsMismatch;
            case NotClusterMode -> Reason.NotAClusterMember;
            case NotPermitted -> Reason.CommandNotPermitted;
            case SettingsInvalid -> Reason.ConnectionSettingsInvalid;
        }, e.getMessage() + blame(e.kind()));
    }
}
