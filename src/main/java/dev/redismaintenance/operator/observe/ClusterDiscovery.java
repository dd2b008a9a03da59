package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.Connections;
import dev.redismaintenance.operator.connect.InvalidConnection;
import dev.redismaintenance.operator.connect.LoginStrategy;
import dev.redismaintenance.operator.connect.PasswordFinder;
import dev.redismaintenance.operator.connect.PerPodConnectionChooser;
import dev.redismaintenance.operator.connect.PodConnection;
import dev.redismaintenance.operator.connect.PodPasswordLogins;
import dev.redismaintenance.operator.connect.RequestedConnection;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

/**
 * Finds the pods of a cluster and queries their servers. Maintenances, reports and the placement monitor all read
 * clusters through this class.
 *
 * <ol>
 * <li>It chooses the connection settings from the request and from the pods at which the search begins. Each pod can
 *     add its own settings ({@link PerPodConnectionChooser}).
 * <li>A {@link MemberSearch} queries the servers, and then the further nodes that those servers list.
 * <li>A {@link PodSearch} reads the pods that the answers point to. If it finds new pods, the search is repeated.
 * </ol>
 */
public final class ClusterDiscovery {
    private final Kubernetes kubernetes;
    private final Servers servers;
    private final Executor executor;
    private final PasswordFinder passwordFinder;

    /** Where a search begins. */
    interface Start {
        /**
         * Receives the pods that are known so far. Returns the pods from which the connection settings are taken, with
         * the most relevant pod first.
         */
        List<PodFacts> begin(Map<String, PodFacts> pods);

        /** Queries the first servers, and then the nodes that those servers list. */
        void ask(MemberSearch members, ConnectionChoice chosen);

        /**
         * Returns a query that tells which pods to read from Kubernetes next: the pods that the search has used so far,
         * and the pods of the nodes that the servers list but whose pods are still unknown.
         */
        PodQuery leads(MemberSearch members);
    }

    /** @param invalid present if the connection settings cannot be used, in which case no server was queried */
    record Found(
            Map<String, PodFacts> pods, MemberSearch members, ConnectionChoice chosen, Optional<Trouble> invalid) {}

    /** The result of querying the server of one pod, without following the nodes that it lists. */
    sealed interface Reply {
        record Report(NodeReport report) implements Reply {}

        record Failure(ServerException cause, ConnectionChoice chosen) implements Reply {}

        record NotAsked(Trouble invalid) implements Reply {}
    }

    private record Settings(ConnectionChoice chosen, ConnectionSettings values, Optional<Trouble> invalid) {}

    /** @param executor runs the queries to the servers in parallel */
    public ClusterDiscovery(Kubernetes kubernetes, Servers servers, Executor executor) {
        this.kubernetes = kubernetes;
        this.servers = servers;
        this.executor = executor;
        this.passwordFinder = new PasswordFinder(kubernetes, System::nanoTime);
    }

    /** Returns the connection settings of the request, if it has any. */
    static Optional<RequestedConnection> requestedBy(MaintenanceRequest request) {
        return Optional.ofNullable(request.spec().getConnection())
                .map(spec -> new RequestedConnection(
                        spec,
                        Optional.ofNullable(request.pod()),
                        request.worker().isEmpty()));
    }

    Found find(
            String namespace,
            Optional<RequestedConnection> requested,
            PodQuery first,
            Start start,
            ServerAnswerCache answers)
            throws KubernetesException {
        PodSearch search = new PodSearch(kubernetes, namespace, first);
        PodPasswordLogins passwords = passwordFinder.in(namespace, requested);
        Found found;
        do {
            Map<String, PodFacts> pods =
                    search.pods().stream().collect(Collectors.toMap(PodFacts::name, p -> p, (a, b) -> a, TreeMap::new));
            List<PodFacts> settingsSources = start.begin(pods);
            Settings given = settings(namespace, requested, settingsSources);
            Collection<PodFacts> asked = given.invalid().isPresent() ? List.of() : pods.values();
            PodConnection route = new PodConnection(given.chosen(), given.values(), passwords.with(given.chosen()));
            PerPodConnectionChooser routes = new PerPodConnectionChooser(
                    kubernetes, namespace, passwords, route, requested.isPresent() ? List.of() : settingsSources);
            MemberSearch members = new MemberSearch(servers, executor, asked, routes, answers);
            if (given.invalid().isEmpty()) {
                start.ask(members, given.chosen());
                passwords.requireSecretsRead();
                routes.requireRead();
            }
            found = new Found(pods, members, given.chosen(), given.invalid());
        } while (search.widen(start.leads(found.members()))
                || passwords.recipients().haveGrown());
        return found;
    }

    /**
     * Queries each pod with its own connection settings. A pod may run any program, so it is sent a password only after
     * it has demanded a password.
     */
    List<Reply> askEach(
            String namespace, Optional<RequestedConnection> requested, List<PodFacts> pods, ServerAnswerCache answers)
            throws KubernetesException {
        PodPasswordLogins passwords = passwordFinder.in(namespace, requested);
        Map<List<Object>, Settings> known = new HashMap<>();
        List<CompletableFuture<Reply>> replies = new ArrayList<>();
        for (PodFacts pod : pods) {
            List<Object> alike = List.of(
                    pod.connection(),
                    pod.reach().controller(),
                    pod.reach().listening(),
                    pod.connection().map(own -> pod.name()));
            if (!known.containsKey(alike)) {
                known.put(alike, settings(namespace, requested, List.of(pod)));
            }
            Settings given = known.get(alike);
            replies.add(CompletableFuture.supplyAsync(() -> ask(pod, given, passwords, answers), executor));
        }
        List<Reply> all = replies.stream().map(CompletableFuture::join).toList();
        passwords.requireSecretsRead();
        return all;
    }

    private Reply ask(PodFacts pod, Settings given, PodPasswordLogins passwords, ServerAnswerCache answers) {
        if (given.invalid().isPresent()) {
            return new Reply.NotAsked(given.invalid().get());
        }
        // With the annotation "ignore", the pod's owner forbids the operator to read the pod's own password.
        LoginStrategy all = passwords.with(given.chosen());
        LoginStrategy logins = pod.reach().ignored() ? all.configuredOnly() : all;
        Endpoint place = new Endpoint(pod.ip().orElseThrow(), given.chosen().port(), given.values());
        try {
            return new Reply.Report(logins.ask(
                    pod,
                    place,
                    login -> AnonymousFirstQuery.hasLoginOf(place, login)
                            ? AnonymousFirstQuery.of(servers, answers, login)
                            : answers.report(servers, login)));
        } catch (ServerException e) {
            return new Reply.Failure(e, given.chosen());
        }
    }

    private Settings settings(String namespace, Optional<RequestedConnection> requested, List<PodFacts> pods)
            throws KubernetesException {
        try {
            ConnectionChoice chosen =
                    ConnectionChoice.of(kubernetes, namespace, requested.map(RequestedConnection::spec), pods);
            return new Settings(chosen, new Connections(kubernetes).read(namespace, chosen), Optional.empty());
        } catch (InvalidConnection e) {
            Trouble invalid = new Trouble(Reason.ConnectionSettingsInvalid, e.getMessage());
            return new Settings(ConnectionChoice.defaults(), ConnectionSettings.PLAIN, Optional.of(invalid));
        }
    }

    /** Returns the commands that the operator's Redis user may not run on each of these servers. */
    Map<NodeId, Denied> denied(Map<NodeId, Endpoint> nodes, ServerAnswerCache answers) {
        Map<NodeId, CompletableFuture<Denied>> asked = new TreeMap<>();
        nodes.forEach((id, server) -> asked.put(
                id,
                answers.denied(server)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> CompletableFuture.supplyAsync(() -> denied(server, answers), executor))));
        Map<NodeId, Denied> denied = new TreeMap<>();
        asked.forEach((id, answer) -> denied.put(id, answer.join()));
        return denied;
    }

    private Denied denied(Endpoint server, ServerAnswerCache answers) {
        try {
            Denied denied = servers.denied(server);
            answers.noteDenied(server, denied);
            return denied;
        } catch (ServerException e) {
            // The error can be ignored. The server answered a moment ago, and the next observation will show whether it
            // has failed since.
            return Denied.NOTHING;
        }
    }

    void expirePasswords() {
        passwordFinder.expire();
    }
}
