package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.Servers;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.lang.reflect.Proxy;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that the operator connects to each server with the settings of that server's own pod, and matches each node
 * with the pod that runs the node.
 */
class OwnAnswersTest {
    private static final String SERVER = "args: [valkey-server]";
    private static final String SCRIPT = "command: [/start.sh]";
    private static final String PROXY = "command: [haproxy], ports: [{containerPort: 6379}]";
    private static final List<String> BOTH = List.of("cache-1", "cache-2");

    private final List<PodFacts> pods = new ArrayList<>();
    private final Map<String, Listener> listeners = new HashMap<>();
    private final Map<String, String> annotationsOfSets = new HashMap<>();
    private final List<Endpoint> dialled = new ArrayList<>();
    private boolean ignored;
    private List<NodeRow> rows = rows("10.0.0.", 2, false);

    /** A fake server. Its password is equal to the name of the Secret that contains the password. */
    private record Listener(int node, String runId, boolean tls, Optional<String> password) {
        Listener(int node) {
            this(node, "run-" + node, false, Optional.empty());
        }

        Listener with(String secret) {
            return new Listener(node, runId, tls, Optional.of(secret));
        }

        Listener withTls() {
            return new Listener(node, runId, true, password);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-2"})
    void one_pod_has_tls_and_the_other_has_none(String first) throws KubernetesException {
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1));
        add(
                "cache-2",
                "10.0.0.2:6379",
                "args: [valkey-server, --port, '0', --tls-port, '6379']",
                "",
                new Listener(2).withTls());

        assertEquals(BOTH, nodesFoundFrom(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-2"})
    void pods_behind_announced_addresses_have_different_ports(String first) throws KubernetesException {
        rows = rows("192.0.2.", 2, false);
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1));
        add("cache-2", "10.0.0.2:7000", "args: [valkey-server, --port, '7000']", "", new Listener(2));

        assertEquals(BOTH, nodesFoundFrom(first));
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache-1", "cache-2"})
    void the_annotations_of_the_pods_name_different_secrets(String first) throws KubernetesException {
        add("cache-1", "10.0.0.1:6379", SERVER, "{auth: {secretName: old}}", new Listener(1).with("old"));
        add("cache-2", "10.0.0.2:6379", SERVER, "{auth: {secretName: new}}", new Listener(2).with("new"));

        assertEquals(BOTH, nodesFoundFrom(first));
    }

    @Test
    void an_outdated_pod_turns_down_the_annotation_that_an_update_has_added() throws KubernetesException {
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1));
        add("cache-2", "10.0.0.2:6379", SERVER, "{tls: {}}", new Listener(2).withTls());

        assertEquals(BOTH, nodesFoundFrom("cache-2"));
    }

    @Test
    void each_stateful_set_names_its_own_secret() throws KubernetesException {
        annotationsOfSets.putAll(Map.of("cache", "{auth: {secretName: one}}", "spare", "{auth: {secretName: other}}"));
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1).with("one"));
        add("spare-2", "10.0.0.2:6379", SERVER, "", new Listener(2).with("other"));

        assertEquals(List.of("cache-1", "spare-2"), nodesFoundFrom("cache-1"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void another_stateful_set_gets_the_secret_if_a_server_that_has_it_lists_the_pod(boolean askedAtOnce)
            throws KubernetesException {
        annotationsOfSets.put("cache", "{auth: {secretName: one}}");
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1).with("one"));
        add("backup-2", "10.0.0.2:6379", SERVER, "", new Listener(2).with("one"));

        assertEquals(List.of("backup-2", "cache-1"), nodesFoundFrom("cache-1", askedAtOnce ? "backup-2" : ""));
    }

    @ParameterizedTest
    @ValueSource(strings = {"fail", "handshake", "elsewhere"})
    void a_server_that_the_cluster_does_not_list_as_healthy_gets_no_secret(String how) throws KubernetesException {
        annotationsOfSets.put("cache", "{auth: {secretName: one}}");
        NodeRow second = rows.get(1);
        rows = List.of(
                rows.get(0),
                new NodeRow(
                        second.id(),
                        how.equals("elsewhere") ? new Address("192.0.2.2", 6379) : second.address(),
                        Set.of("master", how),
                        Optional.empty(),
                        2,
                        false,
                        second.slots(),
                        Set.of(),
                        16379,
                        ""));
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1).with("one"));
        add("queue-0", "10.0.0.2:6379", SERVER, "", new Listener(3).with("other"));

        assertEquals(List.of("cache-1"), nodesFoundFrom("cache-1"));
        assertEquals(
                Set.of(Optional.empty()),
                Set.copyOf(dialled.stream()
                        .filter(server -> server.host().equals("10.0.0.2"))
                        .map(server -> server.settings().password())
                        .toList()));
    }

    @Test
    void a_pod_whose_spec_says_tls_gets_no_password_in_plain_text() throws KubernetesException {
        annotationsOfSets.put("cache", "{auth: {secretName: one}}");
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1).with("one"));
        add("cache-2", "10.0.0.2:6379", "args: [valkey-server, --port, '0', --tls-port, '6379']", "", new Listener(2));

        assertEquals(List.of("cache-1"), nodesFoundFrom("cache-1"));
        assertFalse(dialled.stream()
                .anyMatch(to ->
                        to.host().equals("10.0.0.2") && to.settings().tls().isEmpty()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"pod addresses", "announced addresses", "announced hostnames"})
    void a_proxy_is_not_taken_for_the_server_behind_it(String addresses) throws KubernetesException {
        rows = rows(addresses.startsWith("pod") ? "10.0.0." : "192.0.2.", 2, addresses.endsWith("hostnames"));
        String container = addresses.equals("announced addresses") ? SERVER : SCRIPT;
        add("cache-1", "10.0.0.1:6379", container, "", new Listener(1));
        add("cache-2", "10.0.0.2:6379", container, "", new Listener(2));
        add("proxy-0", "10.0.0.9:6379", PROXY, "", new Listener(1));

        assertEquals(BOTH, nodesFoundFrom("proxy-0"));
    }

    @Test
    void a_proxy_is_not_taken_for_the_only_server_of_a_cluster() throws KubernetesException {
        rows = rows("192.0.2.", 1, false);
        add("cache-1", "10.0.0.1:6379", SERVER, "", new Listener(1));
        add("proxy-0", "10.0.0.8:6379", PROXY, "", new Listener(1));

        assertEquals(List.of("cache-1"), nodesFoundFrom("proxy-0"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void only_its_annotation_shows_that_a_pod_forwards_to_a_cluster_outside_the_namespace(boolean annotated)
            throws KubernetesException {
        ignored = annotated;
        add("proxy-0", "10.0.0.9:6379", PROXY, "", new Listener(1));

        assertEquals(annotated ? List.of() : List.of("proxy-0"), nodesFoundFrom("proxy-0"));
    }

    @Test
    void a_server_on_a_copied_volume_is_not_taken_for_the_node_that_the_cluster_lists() throws KubernetesException {
        add("cache-1", "10.0.0.1:6379", SCRIPT, "", new Listener(1));
        add("cache-2", "10.0.0.2:6379", SCRIPT, "", new Listener(2));
        add("backup-0", "10.0.0.9:6379", SERVER, "", new Listener(1, "another run", false, Optional.empty()));

        assertEquals(BOTH, nodesFoundFrom("backup-0"));
    }

    @Test
    void a_server_that_announces_an_address_of_another_pod_keeps_its_node() throws KubernetesException {
        add("cache-1", "10.0.0.7:6379", SCRIPT, "", new Listener(1));
        add("cache-2", "10.0.0.2:6379", SCRIPT, "", new Listener(2));
        add("queue-0", "10.0.0.1:7000", "args: [valkey-server, --port, '7000']", "", new Listener(3));
        listeners.remove("10.0.0.1:7000");

        assertTrue(nodesFoundFrom("cache-1").containsAll(BOTH));
    }

    private List<String> nodesFoundFrom(String... first) throws KubernetesException {
        return new ClusterOverview(kubernetes(), servers(), Runnable::run)
                .look("ns", pod -> List.of(first).contains(pod.name())).view().all().stream()
                        .filter(Member::reachable)
                        .map(Member::name)
                        .sorted()
                        .toList();
    }

    /** Adds a pod with its fake server. Pods with different connection annotations get different revisions. */
    private void add(String name, String address, String container, String connection, Listener listener) {
        Pod pod = Serialization.unmarshal(
                """
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %s
                  uid: %<s
                  labels: {controller-revision-hash: '%d'}
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %s, controller: true}]
                spec: {containers: [{name: main, %s}]}
                status: {phase: Running, podIP: %s, conditions: [{type: Ready, status: 'True'}]}
                """.formatted(
                                name,
                                connection.hashCode(),
                                name.substring(0, name.lastIndexOf('-')),
                                container,
                                address.split(":", 2)[0]),
                Pod.class);
        pod.getMetadata()
                .setAnnotations(
                        connection.isEmpty()
                                ? Map.of(PodReader.IGNORE, String.valueOf(ignored))
                                : Map.of(PodReader.CONNECTION, connection));
        pods.add(PodReader.read(pod));
        listeners.put(address, listener);
    }

    private static List<NodeRow> rows(String network, int nodes, boolean hostnames) {
        return IntStream.rangeClosed(1, nodes)
                .mapToObj(n -> new NodeRow(
                        id(n),
                        new Address(network + n, 6379),
                        Set.of("master"),
                        Optional.empty(),
                        n,
                        true,
                        SlotRanges.of(n, n),
                        Set.of(),
                        16379,
                        hostnames ? "cache-" + n + ".cache" : ""))
                .toList();
    }

    private static NodeId id(int node) {
        return new NodeId("%040d".formatted(node));
    }

    private Kubernetes kubernetes() {
        return (Kubernetes) Proxy.newProxyInstance(
                Kubernetes.class.getClassLoader(),
                new Class<?>[] {Kubernetes.class},
                (proxy, method, args) -> switch (method.getName()) {
                    case "selectsPods" -> false;
                    case "pods" -> pods;
                    case "passwordsOf" -> List.of();
                    case "connectionOf" -> Optional.ofNullable(annotationsOfSets.get((String) args[1]));
                    case "connectionsOf" ->
                        Optional.ofNullable(annotationsOfSets.get((String) args[1])).stream()
                                .toList();
                    case "isConnectionSecret" -> Set.of("old", "new").contains(args[1]);
                    case "secret" -> Optional.of(Map.of("password", args[1]));
                    default -> Optional.empty();
                });
    }

    private Servers servers() {
        return (Servers) Proxy.newProxyInstance(
                Servers.class.getClassLoader(),
                new Class<?>[] {Servers.class},
                (proxy, method, args) -> report((Endpoint) args[0]));
    }

    private NodeReport report(Endpoint server) throws ServerException {
        dialled.add(server);
        Listener listener = listeners.get(server.toString());
        if (listener == null) {
            throw new ServerException(Kind.Unreachable, "nothing listens", new ConnectException("Connection refused"));
        }
        if (listener.tls() != server.settings().tls().isPresent()) {
            throw new ServerException(Kind.TlsMismatch, "only one side uses TLS");
        }
        if (!listener.password().equals(server.settings().password())) {
            throw new ServerException(Kind.AuthenticationFailed, "wrong password");
        }
        List<NodeRow> seen = rows.stream()
                .map(r -> new NodeRow(
                        r.id(),
                        r.address(),
                        r.id().equals(id(listener.node())) ? Set.of("myself", "master") : r.flags(),
                        r.primary(),
                        r.configEpoch(),
                        true,
                        r.slots(),
                        Set.of(),
                        r.busPort(),
                        r.hostname()))
                .toList();
        Replication replication = new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, List.of());
        return Values.nodeReport(
                "valkey",
                "9.1.2",
                listener.runId(),
                true,
                1,
                0,
                false,
                replication,
                Values.memory(0, 0, 0),
                Map.of(),
                seen);
    }
}
