package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.memory.CallCounter;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.memory.MemorySlotWork;
import dev.redismaintenance.memory.Pods;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.ClusterDiscovery;
import dev.redismaintenance.operator.observe.Observation;
import dev.redismaintenance.operator.observe.Observer;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.simulation.world.InMemoryKubernetes;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.NodesText;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.reply.ClusterNodesText;
import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads the state of a large simulated Redis cluster once, as each reconciliation does, so that this can be timed. The
 * servers' answers are prepared in advance, but {@code CLUSTER NODES} is parsed anew each time.
 */
final class LargeClusterObservation {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private final Map<String, Answer> answers = new HashMap<>();
    /**
     * One parser reads the answers of all servers, as in the operator. It returns the same object for equal lines of
     * {@code CLUSTER NODES}, so a parser for each server would make the benchmark unrealistically slow.
     */
    private final ClusterNodesText parser = new ClusterNodesText();

    private final NodeMaintenance resource;
    private final Observer observer;

    private record Answer(NodeReport report, String nodes) {
        NodeReport read(ClusterNodesText parser) {
            return new NodeReport(
                    report.flavour(),
                    report.version(),
                    report.runId(),
                    report.stateOk(),
                    report.currentEpoch(),
                    report.keys(),
                    report.loading(),
                    report.replication(),
                    report.memory(),
                    report.settings(),
                    parser.parse(nodes),
                    report.way(),
                    report.jobs());
        }
    }

    LargeClusterObservation(int shards, int replicas) {
        Topology topology = Topology.of(shards, replicas, 0);
        InMemoryCluster cluster = new InMemoryCluster(topology);
        Pods pods = new Pods(topology, cluster);
        InMemoryKubernetes kubernetes = new InMemoryKubernetes(pods);
        kubernetes.apply("patch", "cache-0", spec -> {});
        try {
            for (String pod : pods.known()) {
                NodeReport report = cluster.report(new Endpoint(cluster.ip(pod), 6379, ConnectionSettings.PLAIN));
                answers.put(cluster.ip(pod), new Answer(report, NodesText.of(report)));
            }
            resource = kubernetes.maintenances(InMemoryKubernetes.NAMESPACE).get(0);
        } catch (ServerException e) {
            throw new IllegalStateException(e);
        }
        SlotWorkers workers = new SlotWorkers(
                new MemorySlotWork(cluster, new CallCounter(0), () -> {}),
                Runnable::run,
                Clock.systemUTC(),
                () -> true);
        NamespaceLease lease = new NamespaceLease(
                kubernetes,
                InMemoryKubernetes.NAMESPACE,
                NamespaceLease.Candidate.named("bench", Duration.ofSeconds(15), System::nanoTime));
        OperatorMemory memory = new OperatorMemory(
                name -> NamespaceMemory.empty(name, lease, workers, promoted -> {}), Clock.systemUTC());
        Kubernetes listed = listed(kubernetes, pods);
        observer = new Observer(listed, servers(), memory, new ClusterDiscovery(listed, servers(), Runnable::run), 0);
    }

    Observation take() {
        try {
            List<MaintenanceRequest> all = MaintenanceRequest.of(List.of(resource));
            Observation seen = observer.begin(all, NOW, new ServerAnswerCache()).look(all.get(0), false);
            if (seen.situation().view().all().size() != answers.size()
                    || !seen.situation().view().agreed()) {
                throw new IllegalStateException("not all were seen");
            }
            return seen;
        } catch (KubernetesException e) {
            throw new IllegalStateException(e);
        }
    }

    private Servers servers() {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, args) -> {
                    if (!method.getName().equals("report")) {
                        throw new UnsupportedOperationException(method.getName());
                    }
                    return answers.get(((Endpoint) args[0]).host()).read(parser);
                });
    }

    /**
     * Returns a Kubernetes API that always returns the same list of pods. The benchmark must not measure the time that
     * the simulation needs to build the pods.
     */
    private static Kubernetes listed(InMemoryKubernetes kubernetes, Pods pods) {
        var all = pods.all();
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> method.getName().equals("pods") ? all : method.invoke(kubernetes, args));
    }
}
