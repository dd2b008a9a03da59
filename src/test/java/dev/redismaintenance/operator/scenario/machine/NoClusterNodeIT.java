package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.HeldStatefulSet;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.Scene;
import dev.redismaintenance.operator.support.TcpProxy;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.DrainForecast;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Tests pods that look like Redis cluster nodes but are not, with real servers and a real API server. */
class NoClusterNodeIT {

    @Test
    void a_proxy_to_a_primary_on_another_worker_gets_no_maintenance() throws IOException {
        String address = "127.247." + ThreadLocalRandom.current().nextInt(1, 255) + ".1";
        try (Scene scene = new Scene("valkey:9.1");
                TcpProxy proxy = new TcpProxy(address, scene.cluster.ip("cache-0"), 6379)) {
            String worker = createProxyPod(scene.ground, address);

            scene.maintenances.on("worker", null, spec -> spec.setNodeName(worker));
            scene.maintenances.awaitReady("worker", Reason.InMaintenance);
            scene.maintenances.on("pod", "proxy");
            scene.maintenances.awaitStalled("pod", Reason.NotAClusterMember);

            String message = scene.maintenances
                    .condition("pod", ConditionType.Ready)
                    .orElseThrow()
                    .getMessage();
            assertTrue(message.contains("pod proxy only forwards to the server of pod cache-0"), message);
            assertEquals(List.of("CordonNode"), scene.steps());
            scene.maintenances.delete("worker");
            scene.maintenances.awaitGone("worker");
            scene.assertRestored();
            scene.ground.client.nodes().withName(worker).delete();
        }
    }

    /**
     * Creates the pod of a proxy on a new worker, and returns that worker's name. The pod needs its own worker, because
     * the test's kubelet can run only Redis servers.
     */
    private static String createProxyPod(Ground ground, String address) {
        String worker = "proxies-" + ground.namespace;
        ground.client
                .resource(new NodeBuilder()
                        .withNewMetadata()
                        .withName(worker)
                        .endMetadata()
                        .build())
                .create();
        PodStatus running = Serialization.unmarshal("""
                phase: Running
                podIP: %s
                conditions: [{type: Ready, status: "True"}]
                """.formatted(address), PodStatus.class);
        var pod = ground.client.resource(Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: proxy, namespace: %s}
                spec: {nodeName: %s, containers: [{name: proxy, image: haproxy, ports: [{containerPort: 6379}]}]}
                """.formatted(ground.namespace, worker), Pod.class));
        pod.create();
        pod.editStatus(created -> new PodBuilder(created).withStatus(running).build());
        return worker;
    }

    @Test
    void a_drain_takes_the_pods_whose_servers_have_never_accepted_their_arguments() throws KubernetesException {
        try (Ground ground = new Ground()) {
            List<String> workers = ground.kubelet.nodes();
            for (int i = 0; i < workers.size(); i++) {
                createWithTypo(ground, "cache-" + i, workers.get(i));
            }
            try (HeldStatefulSet set = new HeldStatefulSet(ground)) {
                Ground.edit(
                        ground.client.nodes().withName(workers.get(0)),
                        node -> new NodeBuilder(node)
                                .editOrNewSpec()
                                .withUnschedulable(true)
                                .endSpec()
                                .build());

                set.ask("cache-0", Disruption.Kind.EVICTION, answer -> !answer.isEmpty());
                set.ask("cache-0", Disruption.Kind.EVICTION, String::isEmpty);

                // The operator predicts whether a drain would have to wait for a pod. It predicts a wait whenever the
                // crashing container runs for a moment, because the server might be loading data. So the test waits for
                // a prediction from between two restarts.
                Awaitility.await("a forecast between the restarts")
                        .atMost(Duration.ofSeconds(30))
                        .until(() -> set.forecasts().stream().noneMatch(DrainForecast::isHeld));
                assertEquals(List.of(), new Maintenances(ground.client, ground.namespace).snapshots());
            }
        }
    }

    private static void createWithTypo(Ground ground, String name, String worker) {
        var pod = ground.client.resource(HeldStatefulSet.member(
                Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                metadata: {name: %s, namespace: %s, labels: {app: cache}}
                spec:
                  nodeName: %s
                  volumes: [{name: data, emptyDir: {}}]
                  containers:
                    - name: server
                      image: valkey:9.1
                      args: [--apendonly, "yes"]
                      readinessProbe: {tcpSocket: {port: 6379}}
                      volumeMounts: [{name: data, mountPath: /data}]
                """.formatted(name, ground.namespace, worker), Pod.class)));
        pod.create();
        Awaitility.await("the first start of " + name)
                .atMost(Duration.ofSeconds(30))
                .until(() -> PodReader.read(pod.get()).running());
    }
}
