package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Chooses the connection settings for each pod separately, because an update changes the port, TLS and the connection
 * annotation one pod at a time. An instance is used for one search of a cluster.
 *
 * <p>A pod without its own connection annotation is first tried with the settings of the cluster. The pod's own
 * StatefulSet is read only if the server rejects those settings, because that read costs a call to the API server.
 */
public final class PerPodConnectionChooser implements ConnectionChooser {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final PodPasswordLogins passwords;
    private final PodConnection cluster;
    private final Optional<PodFacts> settingsSource;
    private final Map<List<Object>, PodConnection> own = new HashMap<>();
    private final Map<List<Object>, PodConnection> completed = new HashMap<>();
    private final List<KubernetesException> failures = new ArrayList<>();

    /**
     * Creates the routes for one search of a cluster. A search begins at one pod, and finds the other servers from
     * there.
     *
     * @param cluster the connection settings of that first pod
     * @param settingsSources the pods whose annotations have provided these settings, or an empty list if the settings
     *     come from the NodeMaintenance
     */
    public PerPodConnectionChooser(
            Kubernetes kubernetes,
            String namespace,
            PodPasswordLogins passwords,
            PodConnection cluster,
            List<PodFacts> settingsSources) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.passwords = passwords;
        this.cluster = cluster;
        this.settingsSource = Stream.concat(
                        settingsSources.stream().filter(pod -> pod.connection().isPresent()), settingsSources.stream())
                .findFirst();
    }

    @Override
    public synchronized PodConnection of(PodFacts pod) {
        boolean differs = pod.connection().isPresent()
                && settingsSource
                        .filter(other -> !other.connection().equals(pod.connection()))
                        .isPresent();
        return complete(differs ? ownRoute(pod) : cluster, pod);
    }

    /**
     * Returns the connection settings to try after the first attempt has failed: the pod's own settings, and then those
     * of the pod through which the operator found the cluster. The latter help if the port and TLS are set in a
     * file that the operator cannot read. A pod whose spec enables TLS is never tried in plain text.
     */
    @Override
    public synchronized List<PodConnection> alternatives(PodFacts pod) {
        PodConnection first = of(pod);
        Stream<PodConnection> unborrowed =
                Stream.of(pod).filter(this::mayNeedOtherSettings).map(p -> complete(ownRoute(p), p));
        // A pod with hostNetwork shares the IP address of its worker. If its port is known, try no other port, because
        // a different pod's server could answer there.
        boolean ownPortOnly = pod.reach().ofMachine() && !first.chosen().guessed();
        return Stream.concat(unborrowed, Stream.of(cluster).filter(route -> !ownPortOnly))
                .filter(route -> route.chosen().port() != first.chosen().port()
                        || !route.settings().equals(first.settings()))
                .filter(route -> route.settings().tls().isPresent()
                        || !pod.reach().listening().tls())
                .toList();
    }

    /**
     * Throws if the API server has failed to deliver connection settings. A server may then be unreadable only for that
     * reason, so no decision may rest on the servers' answers.
     */
    public synchronized void requireRead() throws KubernetesException {
        for (KubernetesException failure : failures) {
            failure.unlessForbidden();
        }
    }

    private boolean mayNeedOtherSettings(PodFacts pod) {
        return pod.ready()
                && pod.connection().isEmpty()
                && settingsSource
                        .filter(other ->
                                !other.reach().controller().equals(pod.reach().controller())
                                        || (other.connection().isPresent()
                                                && !other.revision().equals(pod.revision())))
                        .isPresent();
    }

    private PodConnection ownRoute(PodFacts pod) {
        return own.computeIfAbsent(List.of(pod.connection(), pod.reach().controller()), key -> read(pod));
    }

    private PodConnection read(PodFacts pod) {
        try {
            ConnectionChoice chosen = ConnectionChoice.of(kubernetes, namespace, Optional.empty(), List.of(pod));
            return new PodConnection(
                    chosen, new Connections(kubernetes).read(namespace, chosen), passwords.with(chosen));
        } catch (InvalidConnection e) {
            return unusable(e);
        } catch (KubernetesException e) {
            failures.add(e);
            return unusable(e);
        }
    }

    private static PodConnection unusable(Exception cause) {
        return new PodConnection(ConnectionChoice.defaults(), ConnectionSettings.PLAIN, new Unusable(cause));
    }

    private PodConnection complete(PodConnection said, PodFacts pod) {
        if (said.logins() instanceof Unusable) {
            return said;
        }
        return completed.computeIfAbsent(List.of(said.chosen(), pod.reach().listening()), key -> {
            ConnectionChoice chosen = said.chosen().at(pod.reach().listening());
            ConnectionSettings given = said.settings();
            Optional<ConnectionSettings.Tls> tls = chosen.hasTls()
                    ? given.tls()
                    : Optional.ofNullable(chosen.spec().getTls()).map(detected -> ConnectionSettings.Tls.PUBLIC);
            ConnectionSettings settings =
                    new ConnectionSettings(given.user(), given.password(), tls, given.source(), given.recipient());
            return new PodConnection(chosen, settings, passwords.with(chosen));
        });
    }

    /** Fails every query without contacting the server, because the connection settings cannot be used. */
    private record Unusable(Exception cause) implements LoginStrategy {
        @Override
        public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
            throw new ServerException(ServerException.Kind.SettingsInvalid, cause.getMessage(), cause);
        }
    }
}
