package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.ground.ClusterSpec;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.ground.TestCertificates;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.HeldStatefulSet;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.machine.DrainForecast;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.Jedis;

/**
 * Tests rolling updates of protected clusters that change how the operator has to connect to the servers. The servers
 * are real.
 */
class ChangedConnectionIT {

    private static RedisCluster cluster(Ground ground, UnaryOperator<ClusterSpec> more) {
        RedisCluster cluster = more.apply(RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(ground.namespace)
                        .pods(HeldStatefulSet::member)
                        .args("--cluster-node-timeout", "3000", "--repl-diskless-sync-delay", "0"))
                .create();
        cluster.loadData(100_000);
        return cluster;
    }

    private static Pod withArguments(Pod pod, String arguments) {
        return new PodBuilder(pod)
                .editSpec()
                .editFirstContainer()
                .addToArgs(arguments.split(" ", -1))
                .endContainer()
                .endSpec()
                .build();
    }

    private static Pod withTls(Pod pod) {
        Pod mounting = new PodBuilder(pod)
                .editSpec()
                .addNewVolume()
                .withName("tls")
                .withNewSecret()
                .withSecretName("cache-tls")
                .endSecret()
                .endVolume()
                .editFirstContainer()
                .addNewVolumeMount()
                .withName("tls")
                .withMountPath("/tls")
                .endVolumeMount()
                .endContainer()
                .endSpec()
                .build();
        return withArguments(
                mounting,
                "--port 0 --tls-port 6379 --tls-replication yes --tls-cluster yes --tls-cert-file /tls/tls.crt "
                        + "--tls-key-file /tls/tls.key --tls-ca-cert-file /tls/ca.crt");
    }

    private static void switchTlsOn(Ground ground, HeldStatefulSet set) {
        ground.client
                .resource(new SecretBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName("cache-tls")
                        .endMetadata()
                        .withData(TestCertificates.forNames("cache.test").secretData())
                        .build())
                .create();
        set.wants("tls");
        set.update("cache-5", "tls", ChangedConnectionIT::withTls);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void an_update_that_switches_tls_on_is_held_with_its_cause_and_can_be_rolled_back(boolean volumes) {
        try (Ground ground = new Ground();
                RedisCluster cluster = cluster(ground, spec -> volumes ? spec : spec.withoutVolumes());
                HeldStatefulSet set = new HeldStatefulSet(ground)) {
            long keys = cluster.keys();
            switchTlsOn(ground, set);

            Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
            String hold =
                    set.ask("cache-4", Disruption.Kind.CONTROLLER_DELETION, answer -> answer.contains("(TlsMismatch)"));
            // A pod that waits behind the stuck maintenance gets the command that shows the next step.
            String advice = hold.contains("kubectl describe rnm cache-5 ")
                    ? maintenances
                            .condition("cache-5", ConditionType.Ready)
                            .orElseThrow()
                            .getMessage()
                    : hold;
            assertTrue(advice.contains("kubectl rollout undo statefulset/cache -n " + ground.namespace), advice);
            Awaitility.await("the hold outlasts the node timeout")
                    .during(Duration.ofSeconds(8))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> set.ask("cache-4", Disruption.Kind.CONTROLLER_DELETION, any -> true)
                            .contains("(TlsMismatch)"));

            set.wants(HeldStatefulSet.FIRST);
            set.update("cache-5", HeldStatefulSet.FIRST, pod -> pod);

            List.of("cache-4", "cache-5", "cache-5-automatic").forEach(maintenances::awaitGone);
            cluster.awaitHealthy(Duration.ofSeconds(60));
            assertEquals(keys, cluster.keys());
        }
    }

    @Test
    void the_worker_of_a_server_that_tls_has_cut_off_can_be_drained() throws KubernetesException {
        try (Ground ground = new Ground();
                RedisCluster cluster = cluster(ground, spec -> spec);
                HeldStatefulSet set = new HeldStatefulSet(ground)) {
            switchTlsOn(ground, set);
            String worker = ground.client
                    .pods()
                    .inNamespace(ground.namespace)
                    .withName("cache-5")
                    .get()
                    .getSpec()
                    .getNodeName();

            Ground.edit(
                    ground.client.nodes().withName(worker),
                    node -> new NodeBuilder(node)
                            .editOrNewSpec()
                            .withUnschedulable(true)
                            .endSpec()
                            .build());

            set.ask("cache-0", Disruption.Kind.EVICTION, String::isEmpty);
            set.ask("cache-5", Disruption.Kind.EVICTION, String::isEmpty);
            try (Jedis successor = cluster.jedis("cache-3")) {
                assertEquals("master", successor.role().get(0));
            }
            assertEquals(
                    List.of(),
                    set.forecasts().stream().filter(DrainForecast::isHeld).toList());
        }
    }

    @Test
    void an_update_that_changes_the_port_goes_on_to_a_primary() {
        try (Ground ground = new Ground();
                RedisCluster cluster = cluster(ground, spec -> spec);
                HeldStatefulSet set = new HeldStatefulSet(ground)) {
            set.wants("port");

            for (String pod : List.of("cache-5", "cache-2")) {
                set.update(pod, "port", old -> withArguments(old, "--port 7000"));
            }

            new Maintenances(ground.client, ground.namespace).awaitGone("cache-2");
            try (Jedis updated = new Jedis(cluster.ip("cache-2"), 7000)) {
                assertEquals("master", updated.role().get(0));
                assertTrue(updated.dbSize() > 0);
            }
        }
    }
}
