package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.DisruptionApproval;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.StopRequest;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.net.SocketException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which pods of a worker count as Redis cluster nodes, in a namespace that also has other pods. */
class PodClassifierTest {
    private static final String NODE = "worker-2";
    private static final Listening CONFIG_FILE =
            new Listening(Optional.empty(), false, "container server declares no client port", true);

    private static final Listening RUNS = new Listening(Optional.of(6379), false, "--port 6379", true);

    private final List<PodFacts> pods = new ArrayList<>();
    /** The addresses that accept a connection and then never answer. */
    private final Set<String> silent = new TreeSet<>();

    private final Map<String, String> labels = new HashMap<>();
    /** The addresses that require a password that the operator does not have. */
    private final Set<String> locked = new TreeSet<>();
    /** The report of each server, by the address on which the server listens. */
    private final Map<String, NodeReport> listening = new TreeMap<>();

    @Test
    void a_node_of_another_cluster_is_found_at_the_port_of_its_own() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", NODE, "a", port(6379)),
                pod("b-0", "10.0.0.2", NODE, "b", port(7000)),
                pod("web", "10.0.0.9", NODE, "web", port(8080))));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "10.0.0.5", "master"));
        listen("10.0.0.2:7000", row(3, "10.0.0.2", "master"), row(4, "10.0.0.6", "master"));
        assertEquals(new PodClassifier.Found(List.of("a-0", "b-0"), Map.of(), List.of("web")), found(7000));
    }

    @Test
    void a_server_at_a_port_that_nothing_says_is_no_other_program() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", NODE, "a", CONFIG_FILE),
                pod("b-0", "10.0.0.2", NODE, "b", port(7000)),
                pod("web", "10.0.0.9", NODE, "web", Listening.UNSAID)));
        listen("10.0.0.2:7000", row(3, "10.0.0.2", "master"), row(4, "10.0.0.6", "master"));
        for (Integer requested : new Integer[] {null, 7000}) {
            PodClassifier.Found found = found(requested);
            assertEquals(List.of("b-0"), found.nodes());
            assertEquals(List.of("web"), found.ignored());
            String told = found.troubles().get("a-0").message();
            assertTrue(
                    told.contains("runs a Redis or Valkey server")
                            && told.contains("to port 6379, the default")
                            && told.contains("annotation"),
                    told);
        }
    }

    @Test
    void a_program_that_got_the_address_of_a_dead_node_is_none_and_a_node_that_is_down_is_one() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", port(6379)),
                pod("a-1", "10.0.0.2", NODE, "a", port(6379)),
                pod("web", "10.0.0.9", NODE, "web", port(8080)),
                pod("lone", "10.0.0.3", NODE, "lone", CONFIG_FILE)));
        listen(
                "10.0.0.1:6379",
                row(1, "10.0.0.1", "master"),
                row(2, "10.0.0.2", "master", "fail"),
                row(3, "10.0.0.9", "master", "fail"),
                row(4, "10.0.0.3", "master", "fail"));
        assertEquals(new PodClassifier.Found(List.of("a-1", "lone"), Map.of(), List.of("web")), found(null));
    }

    @Test
    void
            a_silent_pod_that_no_node_names_is_none_where_the_members_account_for_all_whatever_another_server_keeps_secret()
                    throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", port(6379)),
                pod("a-1", "10.0.0.2", NODE, "a", port(6379)),
                pod("web", "10.0.0.9", NODE, "web", Listening.UNSAID),
                pod("store", "10.0.0.4", "worker-1", "store", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "10.0.0.2", "master"));
        listen("10.0.0.2:6379", row(2, "10.0.0.2", "master"), row(1, "10.0.0.1", "master"));
        silent.add("10.0.0.9:6379");
        locked.add("10.0.0.4:6379");
        assertEquals(new PodClassifier.Found(List.of("a-1"), Map.of(), List.of("web")), found(null));
    }

    @Test
    void it_may_be_one_where_a_node_is_named_that_has_not_answered_or_where_it_is_like_the_one_that_says_too_little()
            throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", port(6379)),
                pod("b-1", "10.0.0.9", NODE, "b-1", RUNS),
                pod("b-0", "10.0.0.4", "worker-1", "b-0", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(1, "10.0.0.1", "master"));
        silent.add("10.0.0.9:6379");
        locked.add("10.0.0.4:6379");
        assertEquals(Set.of("b-1"), found(null).troubles().keySet());

        pods.set(1, pod("web", "10.0.0.9", NODE, "web", Listening.UNSAID));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "192.0.2.2", "master"));
        assertEquals(Set.of("web"), found(null).troubles().keySet());
    }

    @Test
    void a_silent_cluster_beside_a_healthy_one_is_held_with_the_way_out_that_works_for_its_maintenance()
            throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", RUNS),
                pod("b-0", "10.0.0.8", NODE, "b", RUNS),
                pod("b-1", "10.0.0.9", "worker-1", "b", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "10.0.0.2", "master"));
        silent.addAll(List.of("10.0.0.8:6379", "10.0.0.9:6379"));

        String manual = found(null).troubles().get("b-0").message();
        assertTrue(manual.endsWith("give the pod the annotation redis-maintenance.dev/ignore: \"true\""), manual);

        assertEquals(manual.indexOf("No known cluster"), manual.lastIndexOf("No known cluster"), manual);

        labels.put(AutomaticMaintenance.LABEL, "true");
        String automatic = found(null).troubles().get("b-0").message();
        assertTrue(automatic.endsWith("remove the annotation redis-maintenance.dev/automatic"), automatic);
    }

    @Test
    void the_annotation_ignore_frees_no_pod_that_the_webhook_holds_under_the_maintenance_of_a_person()
            throws Exception {
        pods.add(pod("b-0", "10.0.0.8", NODE, "b", RUNS));
        locked.add("10.0.0.8:6379");
        annotate("b-0");
        assertEquals(List.of("b-0"), found(null).ignored());

        pods.replaceAll(PodClassifierTest::askedToLeave);

        assertEquals(Set.of("b-0"), found(null).troubles().keySet());
    }

    private static PodFacts askedToLeave(PodFacts p) {
        DisruptionApproval asked = new DisruptionApproval(
                Optional.of(new StopRequest(StopRequest.Kind.Drain, Instant.EPOCH)),
                DisruptionApproval.NONE.label(),
                Optional.empty());
        return new PodFacts(
                p.name(),
                p.uid(),
                p.ip(),
                p.kubernetesNode(),
                p.zone(),
                false,
                true,
                true,
                false,
                List.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                p.inService(),
                p.reach(),
                Optional.empty(),
                List.of(),
                asked);
    }

    @Test
    void a_dead_node_that_nobody_has_forgotten_makes_no_other_pod_doubtful() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", port(6379)),
                pod("a-1", "10.0.0.2", NODE, "a", port(6379)),
                pod("web", "10.0.0.9", NODE, "web", Listening.UNSAID),
                pod("store", "10.0.0.4", "worker-1", "store", RUNS)));
        NodeRow dead = row(7, "10.0.0.77", "master", "fail");
        NodeRow stale = Values.nodeRow(
                dead.id(), dead.address(), dead.flags(), Optional.empty(), 7, false, SlotRanges.NONE, Set.of());
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "10.0.0.2", "master"), stale);
        listen("10.0.0.2:6379", row(2, "10.0.0.2", "master"), row(1, "10.0.0.1", "master"), stale);
        silent.add("10.0.0.9:6379");
        locked.add("10.0.0.4:6379");
        PodClassifier.Found found = found(null);
        assertEquals(List.of("a-1"), found.nodes());
        assertEquals(List.of("web"), found.ignored());
    }

    @Test
    void an_unrelated_server_with_a_password_is_refused_with_the_annotation_that_leaves_it_out() throws Exception {
        pods.addAll(
                List.of(pod("a-0", "10.0.0.1", "worker-1", "a", RUNS), pod("queue", "10.0.0.4", NODE, "queue", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "10.0.0.2", "master"));
        locked.add("10.0.0.4:6379");

        String told = found(null).troubles().get("queue").message();
        assertTrue(
                told.startsWith("its server requires an unknown password, and no known cluster")
                        && told.contains("redis-maintenance.dev/ignore: \"true\""),
                told);

        annotate("queue");
        assertEquals(new PodClassifier.Found(List.of(), Map.of(), List.of("queue")), found(null));
    }

    @Test
    void the_annotation_also_leaves_out_a_silent_server_in_a_namespace_without_a_cluster() throws Exception {
        pods.add(pod("queue", "10.0.0.4", NODE, "queue", RUNS));
        silent.add("10.0.0.4:6379");
        assertTrue(found(null).troubles().get("queue").message().contains("redis-maintenance.dev/ignore"));

        annotate("queue");
        assertEquals(new PodClassifier.Found(List.of(), Map.of(), List.of("queue")), found(null));
    }

    @Test
    void the_annotation_hides_no_pod_that_answers_as_a_member_or_that_a_cluster_lists() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", NODE, "a", RUNS),
                pod("locked", "10.0.0.2", NODE, "b", RUNS),
                pod("silent", "10.0.0.3", NODE, "c", RUNS)));
        listen(
                "10.0.0.1:6379",
                row(1, "10.0.0.1", "master"),
                row(2, "10.0.0.2", "master"),
                row(3, "10.0.0.3", "master"));
        locked.add("10.0.0.2:6379");
        silent.add("10.0.0.3:6379");
        List.of("a-0", "locked", "silent").forEach(this::annotate);

        PodClassifier.Found found = found(null);

        assertEquals(List.of("a-0", "silent"), found.nodes());
        assertEquals(Set.of("locked"), found.troubles().keySet());
    }

    @Test
    void the_annotation_hides_no_pod_whose_controller_has_a_member_or_another_unreadable_pod_without_it()
            throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", RUNS),
                pod("a-1", "10.0.0.2", NODE, "a", RUNS),
                pod("b-0", "10.0.0.3", "worker-1", "b", RUNS),
                pod("b-1", "10.0.0.4", NODE, "b", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(2, "192.0.2.2", "master"));
        locked.addAll(List.of("10.0.0.2:6379", "10.0.0.3:6379", "10.0.0.4:6379"));
        List.of("a-1", "b-1").forEach(this::annotate);

        assertEquals(Set.of("a-1", "b-1"), found(null).troubles().keySet());
    }

    @Test
    void a_silent_pod_is_refused_with_the_error_of_its_siblings_if_no_server_can_be_read() throws Exception {
        pods.addAll(List.of(pod("a-0", "10.0.0.1", "worker-1", "a", RUNS), pod("a-1", "10.0.0.2", NODE, "a", RUNS)));
        locked.add("10.0.0.1:6379");
        silent.add("10.0.0.2:6379");

        String told = found(null).troubles().get("a-1").message();

        assertTrue(told.contains("In pod a-0: 10.0.0.1:6379 demands a password"), told);
    }

    @Test
    void a_closed_port_of_ready_servers_shows_that_they_are_no_cluster() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", RUNS),
                pod("store", "10.0.0.4", "worker-1", "store", RUNS),
                pod("loopback-0", "10.0.0.8", NODE, "loopback", RUNS),
                pod("loopback-1", "10.0.0.9", "worker-1", "loopback", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(1, "10.0.0.1", "master"));
        locked.add("10.0.0.4:6379");

        assertEquals(new PodClassifier.Found(List.of(), Map.of(), List.of("loopback-0")), found(null));
    }

    @Test
    void a_ready_pod_with_a_closed_port_is_held_if_its_sibling_has_a_server_that_cannot_be_read() throws Exception {
        pods.addAll(List.of(
                pod("a-0", "10.0.0.1", "worker-1", "a", RUNS),
                pod("b-0", "10.0.0.8", NODE, "b", RUNS),
                pod("b-1", "10.0.0.9", "worker-1", "b", RUNS)));
        listen("10.0.0.1:6379", row(1, "10.0.0.1", "master"), row(1, "10.0.0.1", "master"));
        locked.add("10.0.0.9:6379");

        String told = found(null).troubles().get("b-0").message();

        assertTrue(told.contains("In pod b-1: 10.0.0.9:6379 demands a password"), told);
    }

    private void annotate(String name) {
        pods.replaceAll(p -> !p.name().equals(name)
                ? p
                : new PodFacts(
                        name,
                        p.uid(),
                        p.ip(),
                        p.kubernetesNode(),
                        p.zone(),
                        false,
                        true,
                        true,
                        false,
                        List.of(),
                        Optional.empty(),
                        0,
                        Optional.empty(),
                        p.inService(),
                        new Reach(
                                List.of(),
                                p.reach().controller(),
                                p.reach().listening(),
                                false,
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                true),
                        Optional.empty()));
    }

    private PodClassifier.Found found(Integer port) throws Exception {
        NodeMaintenance resource = new NodeMaintenance();
        resource.setMetadata(new ObjectMeta());
        resource.getMetadata().setNamespace("ns");
        resource.getMetadata().setLabels(labels);
        resource.setSpec(new NodeMaintenanceSpec());
        resource.getSpec().setNodeName(NODE);
        if (port != null) {
            ConnectionSpec connection = new ConnectionSpec();
            connection.setPort(port);
            resource.getSpec().setConnection(connection);
        }
        return new PodClassifier(kubernetes(), new ClusterDiscovery(kubernetes(), servers(), Runnable::run))
                .on(MaintenanceRequest.of(resource, List.of()), pods, new ServerAnswerCache());
    }

    private static Kubernetes kubernetes() {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "selectsPods" -> false;
                    case "hasOptedIn" -> true;
                    case "passwordsOf" -> List.of();
                    case "hints" -> PodFailureHints.NONE;
                    default -> Optional.empty();
                });
    }

    private Servers servers() {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(), new Class<?>[] {Servers.class}, (proxy, method, args) -> {
                    String where = ((Endpoint) args[0]).toString();
                    if (silent.contains(where)) {
                        throw new ServerException(
                                ServerException.Kind.Unreachable,
                                where + " closes the connection",
                                new SocketException("Connection reset"));
                    }
                    if (locked.contains(where)) {
                        throw new ServerException(
                                ServerException.Kind.AuthenticationFailed, where + " demands a password");
                    }
                    if (!listening.containsKey(where)) {
                        throw new ServerException(
                                ServerException.Kind.Unreachable,
                                where + " cannot be reached",
                                new ConnectException("Connection refused"));
                    }
                    return listening.get(where);
                });
    }

    /**
     * Adds a server that listens on this address.
     *
     * @param rows the server's lines of {@code CLUSTER NODES}, with its own line first
     */
    private void listen(String where, NodeRow... rows) {
        NodeRow own = rows[0];
        List<NodeRow> all = new ArrayList<>(List.of(rows));
        all.set(
                0,
                Values.nodeRow(
                        own.id(),
                        own.address(),
                        Set.of("myself", "master"),
                        own.primary(),
                        own.configEpoch(),
                        true,
                        own.slots(),
                        own.openSlots()));
        listening.put(
                where,
                Values.nodeReport(
                        "valkey",
                        "9.1.2",
                        "run",
                        true,
                        1,
                        0,
                        false,
                        new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, List.of()),
                        Values.memory(0, 0, 0),
                        Map.of(),
                        all));
    }

    private static NodeRow row(int node, String host, String... flags) {
        return Values.nodeRow(
                new NodeId("%040d".formatted(node)),
                new Address(host, 6379),
                Set.of(flags),
                Optional.empty(),
                node,
                true,
                SlotRanges.of(node, node),
                Set.of());
    }

    private static Listening port(int port) {
        return new Listening(Optional.of(port), false, "--port " + port);
    }

    private static PodFacts pod(String name, String ip, String machine, String controller, Listening listening) {
        return new PodFacts(
                name,
                "uid",
                Optional.of(ip),
                Optional.of(machine),
                Optional.empty(),
                false,
                true,
                true,
                false,
                List.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                new Reach(List.of(), Optional.of(new Reach.Controller("StatefulSet", controller, true)), listening),
                Optional.empty());
    }
}
