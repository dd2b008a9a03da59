package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.ViewBuilder;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.Servers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;

/** Reads the state of a cluster for display. Decisions use {@link Observer}, which reads more. */
public record ClusterOverview(Kubernetes kubernetes, ClusterDiscovery discovery) {
    /**
     * The state of one cluster.
     *
     * @param pods    the selected pods, sorted by name
     * @param problem why the servers could not be queried
     */
    public record Seen(
            List<PodFacts> pods, ClusterView view, Optional<Trouble> problem, Map<NodeId, Endpoint> endpoints) {
        public Seen(List<PodFacts> pods, ClusterView view, Optional<Trouble> problem) {
            this(pods, view, problem, Map.of());
        }

        /**
         * Returns whether the nodes agree, all slots are assigned, and all primaries with slots work. Assigned slots
         * alone are not enough, because a failed primary without a replica keeps its slots.
         */
        public boolean healthy() {
            return problem.isEmpty()
                    && view.agreed()
                    && view.uncovered().isEmpty()
                    && view.voters().allMatch(m -> m.reachable() && !m.failing());
        }
    }

    /** @param executor runs the queries to the servers in parallel */
    public ClusterOverview(Kubernetes kubernetes, Servers servers, Executor executor) {
        this(kubernetes, new ClusterDiscovery(kubernetes, servers, executor));
    }

    /** @param nodes selects pods of the cluster; the other members are discovered from them */
    public Seen look(String namespace, Predicate<PodFacts> nodes) throws KubernetesException {
        return look(namespace, nodes, PodQuery.ALL, new ServerAnswerCache());
    }

    /**
     * @param uncached the pods to read from the API server if the cache has no pod of the cluster
     * @param answers the answers that the servers have already given. New answers are added to it
     */
    public Seen look(String namespace, Predicate<PodFacts> nodes, PodQuery uncached, ServerAnswerCache answers)
            throws KubernetesException {
        List<PodFacts> cached = kubernetes.pods(namespace);
        // The pod cache skips pods that do not look like Redis servers, until a query has asked for them.
        boolean cacheMiss = kubernetes.selectsPods() && cached.stream().noneMatch(nodes);
        List<PodFacts> selected = (cacheMiss ? kubernetes.pods(namespace, uncached) : cached)
                .stream().filter(nodes).toList();
        ClusterDiscovery.Found found = discovery.find(
                namespace,
                Optional.empty(),
                PodQuery.named(selected.stream().map(PodFacts::name).toList()),
                new Selected(nodes),
                answers);
        List<PodFacts> pods = found.pods().values().stream().filter(nodes).toList();
        ClusterView view = ViewBuilder.build(found.members().probes(), Map.of());
        return new Seen(
                pods,
                view,
                found.invalid()
                        .or(() -> view.blind()
                                ? Optional.of(whyNoServerAnswers(pods, found.members(), found.chosen()))
                                : Optional.empty()),
                found.members().endpoints(view));
    }

    /** Begins the search at all selected pods. */
    private static final class Selected implements ClusterDiscovery.Start {
        private final Predicate<PodFacts> nodes;
        private List<PodFacts> selected = List.of();

        Selected(Predicate<PodFacts> nodes) {
            this.nodes = nodes;
        }

        @Override
        public List<PodFacts> begin(Map<String, PodFacts> pods) {
            selected = pods.values().stream().filter(nodes).toList();
            return selected;
        }

        @Override
        public void ask(MemberSearch members, ConnectionChoice chosen) {
            members.ask(selected);
            members.follow();
        }

        @Override
        public PodQuery leads(MemberSearch members) {
            return members.leads(Set.of());
        }
    }

    private static Trouble whyNoServerAnswers(List<PodFacts> selected, MemberSearch members, ConnectionChoice chosen) {
        if (selected.isEmpty()) {
            return new Trouble(Reason.PodNotFound, "the namespace has no pod of this cluster");
        }
        for (PodFacts pod : selected) {
            Optional<Trouble> error =
                    members.error(pod.name()).map(members.chosen(pod.name()).orElse(chosen)::trouble);
            if (error.isPresent()) {
                return error.get().about(pod.name());
            }
        }
        return selected.stream().anyMatch(pod -> members.report(pod.name()).isPresent())
                ? new Trouble(
                        Reason.NotAClusterMember,
                        "no server in these pods knows another node: create the cluster first")
                : new Trouble(Reason.PodNotRunning, "no pod of this cluster is running");
    }
}
