package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.Connections;
import dev.redismaintenance.operator.connect.InvalidConnection;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Servers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** How does a cluster stand? For telling people; what is done rests on the look of an {@link Observer}, which sees more. */
public final class ClusterOverview {
    private final Kubernetes kubernetes;
    private final Servers servers;
    private final Executor executor;
    private final Connections connections;

    /**
     * What was seen.
     *
     * @param pods    that were asked for, by name
     * @param problem why the servers could not be asked
     */
    public record Seen(List<PodFacts> pods, ClusterView view, Optional<String> problem) {}

    /** @param executor runs the questions to the servers side by side */
    public ClusterOverview(Kubernetes kubernetes, Servers servers, Executor executor) {
        this.kubernetes = kubernetes;
        this.servers = servers;
        this.executor = executor;
        this.connections = new Connections(kubernetes);
    }

    /** @param nodes pods of the cluster; others are found from there */
    public Seen look(String namespace, Predicate<PodFacts> nodes) throws KubernetesException {
        List<PodFacts> cached = kubernetes.pods(namespace);
        // pods that do not look like servers are in no cache before they were asked for
        boolean unknown = kubernetes.selectsPods() && cached.stream().noneMatch(nodes);
        List<PodFacts> some = (unknown ? kubernetes.pods(namespace, PodQuery.ALL) : cached)
                .stream().filter(nodes).toList();
        try {
            ConnectionChoice chosen = ConnectionChoice.of(kubernetes, namespace, Optional.empty(), some);
            ConnectionSettings settings = connections.read(namespace, chosen);
            PodSearch search = new PodSearch(
                    kubernetes,
                    namespace,
                    PodQuery.named(some.stream().map(PodFacts::name).toList()));
            Survey survey;
            do {
                some = search.pods().stream().filter(nodes).toList();
                survey = new Survey(servers, executor, search.pods(), chosen.port(), settings);
                survey.ask(some);
                survey.follow();
            } while (search.widen(survey.leads()));
            return new Seen(some, ViewBuilder.build(survey.probes(), Map.of()), Optional.empty());
        } catch (InvalidConnection e) {
            return new Seen(some, new ClusterView(Map.of(), List.of(), List.of()), Optional.of(e.getMessage()));
        }
    }
}
