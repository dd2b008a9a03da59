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
 * Reaches each server with the settings of its own pod, because an update changes port, TLS and annotation one pod at a time. It serves one
 * search. A pod without an annotation borrows that of the cluster. Only if it turns that down is its own StatefulSet read, which costs a
 * request.
 */
public final class PodRoutes implements Routes {
    private final Kubernetes kubernetes;
    private final String namespace;
    private final FoundPasswords passwords;
    private final Route cluster;
    private final Optional<PodFacts> lender;
    private final Map<List<Object>, Route> own = new HashMap<>();
    private final Map<List<Object>, Route> completed = new HashMap<>();
    private final List<KubernetesException> failures = new ArrayList<>();

    /**
     * @param cluster the route of the first pod
     * @param speakers the pods whose annotations were read for it; none if the request has the settings
     */
    public PodRoutes(
            Kubernetes kubernetes, String namespace, FoundPasswords passwords, Route cluster, List<PodFacts> speakers) {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.passwords = passwords;
        this.cluster = cluster;
        this.lender = Stream.concat(
                        speakers.stream().filter(pod -> pod.connection().isPresent()), speakers.stream())
                .findFirst();
    }

    @Override
    public synchronized Route of(PodFacts pod) {
        boolean differs = pod.connection().isPresent()
                && lender.filter(other -> !other.connection().equals(pod.connection()))
                        .isPresent();
        return complete(differs ? alone(pod) : cluster, pod);
    }

    /** The first pod's port and TLS come last, for a pod that has them in a file. A pod whose spec says TLS never gets plain text. */
    @Override
    public synchronized List<Route> alternatives(PodFacts pod) {
        Route first = of(pod);
        Stream<Route> unborrowed =
                Stream.of(pod).filter(this::mayNeedOtherSettings).map(p -> complete(alone(p), p));
        // at its worker's address, another port is that of another pod
        boolean ownPortOnly = pod.reach().ofMachine() && !first.chosen().guessed();
        return Stream.concat(unborrowed, Stream.of(cluster).filter(route -> !ownPortOnly))
                .filter(route -> route.chosen().port() != first.chosen().port()
                        || !route.settings().equals(first.settings()))
                .filter(route -> route.settings().tls().isPresent()
                        || !pod.reach().listening().tls())
                .toList();
    }

    /** Throws if the API server has failed to deliver settings. The servers' answers are then no basis for a decision. */
    public synchronized void requireRead() throws KubernetesException {
        for (KubernetesException failure : failures) {
            failure.unlessForbidden();
        }
    }

    private boolean mayNeedOtherSettings(PodFacts pod) {
        return pod.ready()
                && pod.connection().isEmpty()
                && lender.filter(other ->
                                !other.reach().controller().equals(pod.reach().controller())
                                        || (other.connection().isPresent()
                                                && !other.revision().equals(pod.revision())))
                        .isPresent();
    }

    private Route alone(PodFacts pod) {
        return own.computeIfAbsent(List.of(pod.connection(), pod.reach().controller()), key -> read(pod));
    }

    private Route read(PodFacts pod) {
        try {
            ConnectionChoice chosen = ConnectionChoice.of(kubernetes, namespace, Optional.empty(), List.of(pod));
            return new Route(chosen, new Connections(kubernetes).read(namespace, chosen), passwords.with(chosen));
        } catch (InvalidConnection e) {
            return unusable(e);
        } catch (KubernetesException e) {
            failures.add(e);
            return unusable(e);
        }
    }

    private static Route unusable(Exception cause) {
        return new Route(ConnectionChoice.defaults(), ConnectionSettings.PLAIN, new Unusable(cause));
    }

    private Route complete(Route said, PodFacts pod) {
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
            return new Route(chosen, settings, passwords.with(chosen));
        });
    }

    /** Asks no server, because the settings cannot be used. */
    private record Unusable(Exception cause) implements Logins {
        @Override
        public NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException {
            throw new ServerException(ServerException.Kind.SettingsInvalid, cause.getMessage(), cause);
        }
    }
}
