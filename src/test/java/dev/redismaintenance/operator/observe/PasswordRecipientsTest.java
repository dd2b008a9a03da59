package dev.redismaintenance.operator.observe;

import static dev.redismaintenance.operator.support.PodsAndSecrets.variable;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import dev.redismaintenance.operator.support.RecordingListener;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.operator.underway.SlotWorkers;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.server.client.JedisSlotWork;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests which password the operator sends to which pod, using fake servers that record the logins. It also tests the
 * hint for a server whose container refers to no password.
 */
class PasswordRecipientsTest {
    private static final String VARIABLE =
            "env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: auth, key: redis-password}}}]";
    private static final String FILE = "env: [{name: REDIS_PASSWORD_FILE, value: /secrets/redis-password}], "
            + "volumeMounts: [{name: password, mountPath: /secrets/}]";

    private final PodsAndSecrets cluster = new PodsAndSecrets();
    private final Map<String, RecordingListener> listeners = new TreeMap<>();

    PasswordRecipientsTest() {
        cluster.secrets.put("auth", Map.of("redis-password", "of-cache", "other-key", "of-queue"));
    }

    @AfterEach
    void close() throws IOException {
        for (RecordingListener listener : listeners.values()) {
            listener.close();
        }
    }

    /** Adds a pod with a fake server. All fake servers listen on the same port, as the pods of a cluster do. */
    private void add(String name, String server, String sidecar) throws IOException {
        String ip = "127.249.0." + (listeners.size() + 1);
        int port = listeners.values().stream()
                .map(RecordingListener::port)
                .findFirst()
                .orElse(0);
        RecordingListener listener = new RecordingListener(ip, port);
        listeners.put(name, listener);
        cluster.add(
                name,
                ip,
                "containers: [{name: server, image: 'redis:8', args: [--port, '" + listener.port() + "'], " + server
                        + "}, {name: metrics, " + sidecar
                        + "}], volumes: [{name: password, secret: {secretName: auth}}]");
    }

    private void addCacheAndOthers() throws IOException {
        add("cache", FILE, "");
        add("queue", "env: [" + variable("REDIS_PASSWORD", "auth", "other-key") + "]", "");
        add("stranger", "", VARIABLE);
    }

    private void assertEachGotOnlyItsOwn() {
        assertEquals(Set.of("of-cache"), Set.copyOf(listeners.get("cache").passwords()));
        assertEquals(Set.of("of-queue"), Set.copyOf(listeners.get("queue").passwords()));
        assertEquals(List.of(), listeners.get("stranger").passwords());
        assertFalse(listeners.get("stranger").commands().isEmpty());
    }

    private static NodeMaintenance maintenance(String pod, String node) {
        NodeMaintenance resource = new NodeMaintenance();
        resource.setMetadata(new ObjectMetaBuilder()
                .withNamespace("ns")
                .withName("patch")
                .withUid("uid")
                .withGeneration(1L)
                .build());
        resource.setSpec(new NodeMaintenanceSpec());
        resource.getSpec().setPodName(pod);
        resource.getSpec().setNodeName(node);
        return resource;
    }

    private PodClassifier.Found census() throws Exception {
        return new PodClassifier(cluster.api(), new ClusterDiscovery(cluster.api(), new JedisServers(), Runnable::run))
                .on(
                        MaintenanceRequest.of(maintenance(null, "worker"), List.of()),
                        cluster.facts(),
                        new ServerAnswerCache());
    }

    private String troubleOfPod(String pod) throws Exception {
        NodeMaintenance resource = maintenance(pod, null);
        NamespaceLease lease = new NamespaceLease(
                cluster.api(), "ns", NamespaceLease.Candidate.named("test", Duration.ofSeconds(15), System::nanoTime));
        SlotWorkers workers = new SlotWorkers(new JedisSlotWork(), Runnable::run, Clock.systemUTC(), () -> false);
        OperatorMemory memory = new OperatorMemory(
                name -> NamespaceMemory.empty(name, lease, workers, promoted -> {}), Clock.systemUTC());
        return new Observer(
                        cluster.api(),
                        new JedisServers(),
                        memory,
                        new ClusterDiscovery(cluster.api(), new JedisServers(), Runnable::run),
                        0)
                .begin(List.of(), Instant.EPOCH, new ServerAnswerCache())
                .look(MaintenanceRequest.of(resource, List.of()), false)
                .situation()
                .trouble()
                .orElseThrow()
                .message();
    }

    @Test
    void the_census_of_a_worker_sends_each_pod_only_its_own_password() throws Exception {
        addCacheAndOthers();
        census();
        assertEachGotOnlyItsOwn();
        assertEquals(List.of("auth"), cluster.secretsRead);
    }

    @Test
    void the_overview_for_the_rest_api_and_the_placement_monitor_sends_each_pod_only_its_own_password()
            throws Exception {
        addCacheAndOthers();
        new ClusterOverview(cluster.api(), new JedisServers(), Runnable::run).look("ns", pod -> true);
        assertEachGotOnlyItsOwn();
    }

    @Test
    void a_pod_that_is_annotated_as_no_cluster_node_keeps_its_secret_and_stops_nothing() throws Exception {
        add("queue", VARIABLE, "");
        cluster.pods.get("queue").getMetadata().setAnnotations(Map.of(PodReader.IGNORE, "true"));
        assertEquals(new PodClassifier.Found(List.of(), Map.of(), List.of("queue")), census());
        assertEquals(List.of(), cluster.secretsRead);
    }

    @ParameterizedTest
    @ValueSource(strings = {VARIABLE, FILE})
    void the_hint_names_the_secret_of_a_sidecar_for_a_pod_and_for_its_worker(String sidecar) throws Exception {
        add("cache", "", sidecar);
        for (String message :
                List.of(troubleOfPod("cache"), census().troubles().get("cache").message())) {
            assertTrue(
                    message.contains("connection={auth: {secretName: auth, passwordKey: redis-password}}'"), message);
        }
        assertEquals(List.of(), cluster.secretsRead);
    }

    @ParameterizedTest
    @ValueSource(strings = {VARIABLE, FILE})
    void a_refused_password_is_named_by_secret_and_key_for_a_pod_and_for_its_worker(String server) throws Exception {
        add("cache", server, "");
        for (String message :
                List.of(troubleOfPod("cache"), census().troubles().get("cache").message())) {
            assertTrue(
                    message.contains("from the Secret auth, key 'redis-password'. If the Secret has changed"), message);
            assertFalse(message.contains("To use it") || message.contains("of-cache"), message);
        }
    }
}
