package dev.redismaintenance.operator.scenario.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.app.RunningOperator;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.RedisCluster;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.watch.InformerState;
import dev.redismaintenance.kubernetes.watch.Informers;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.operator.support.WriteCounter;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The informers recover by themselves, and the operator finds members that only the servers know of. */
@Core
class InformersIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** With this many unrelated pods, a list from the API server needs more than one page. */
    private static final int UNRELATED = 110;

    private static Pod pod(String name, String image) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewSpec()
                .addNewContainer()
                .withName("main")
                .withImage(image)
                .endContainer()
                .endSpec()
                .build();
    }

    private static Set<InformerState.Phase> phases(Informers informers, String resource) {
        return informers.states().stream()
                .filter(state -> state.resource().equals(resource))
                .map(InformerState::phase)
                .collect(Collectors.toSet());
    }

    @Test
    void an_informer_whose_first_list_is_refused_tries_again_and_then_reads_every_page() throws Exception {
        try (Ground ground = new Ground(1)) {
            KubernetesClient account = ground.account();
            for (int i = 0; i < UNRELATED; i++) {
                ground.client
                        .pods()
                        .inNamespace(ground.namespace)
                        .resource(pod("app-" + i, "shop:1"))
                        .create();
            }
            ground.client
                    .pods()
                    .inNamespace(ground.namespace)
                    .resource(pod("cache-0", "valkey:9.1"))
                    .create();
            ground.rights().stream()
                    .filter(Role.class::isInstance)
                    .forEach(role -> ground.client.resource(role).delete());
            Awaitility.await("no permission")
                    .atMost(PATIENCE)
                    .until(() -> !Ground.may(account, "list", "pods", Optional.of(ground.namespace)));
            Informers informers = new Informers(account, List.of(ground.namespace), false);
            try {
                informers.start(List::of, (namespace, pod) -> {}, PATIENCE);
                assertEquals(Set.of(InformerState.Phase.FORBIDDEN), phases(informers, "pods"));
                ground.rights()
                        .forEach(right ->
                                ground.client.resource(right).forceConflicts().serverSideApply());
                Awaitility.await("watching")
                        .atMost(PATIENCE)
                        .until(() -> phases(informers, "pods").equals(Set.of(InformerState.Phase.WATCHING)));
                assertEquals(
                        List.of("cache-0"),
                        new Fabric8Kubernetes(account, informers)
                                .pods(ground.namespace).stream()
                                        .map(PodFacts::name)
                                        .toList());
            } finally {
                informers.stop();
            }
        }
    }

    /**
     * The servers run in pods of another namespace. The operator sees only stand-in pods that have the servers'
     * addresses.
     */
    @Test
    void bare_pods_that_do_not_look_like_servers_are_found_by_their_addresses_and_no_other_pod_is_read() {
        WriteCounter requests = new WriteCounter();
        try (Ground ground = new Ground();
                KubernetesClient account = requests.client(ground.accountConfig());
                RedisCluster cluster = RedisCluster.on(ground.client, ground.kubelet)
                        .namespace(otherNamespace(ground))
                        .name("cache")
                        .image("valkey:9.1")
                        .primaries(3)
                        .replicasPerPrimary(1)
                        .create()) {
            cluster.pods().forEach(name -> standIn(ground, name, cluster.ip(name)));
            ground.client
                    .pods()
                    .inNamespace(ground.namespace)
                    .resource(pod("app", "shop:1"))
                    .create();
            Placement before = cluster.placement();
            try (RunningOperator operator = new RunningOperator(account, ground.namespace)) {
                Maintenances maintenances = new Maintenances(ground.client, ground.namespace);
                maintenances.on("patch", "cache-0");
                maintenances.awaitReady("patch", Reason.InMaintenance);
                assertTrue(operator.steps().contains("Handover"), operator.steps()::toString);
                maintenances.delete("patch");
                maintenances.awaitGone("patch");
            }
            assertEquals(before, cluster.placement());
            assertTrue(requests.questions().stream().noneMatch(path -> path.endsWith("/pods/app")));
        }
    }

    private static String otherNamespace(Ground ground) {
        String name = ground.namespace + "-servers";
        ground.client
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(name)
                        .endMetadata()
                        .build())
                .create();
        return name;
    }

    private static void standIn(Ground ground, String name, String ip) {
        var pods = ground.client.pods().inNamespace(ground.namespace);
        pods.resource(new PodBuilder(pod(name, "own:1"))
                        .editSpec()
                        .withNodeName("machine-of-" + name)
                        .endSpec()
                        .build())
                .create();
        pods.withName(name)
                .editStatus(pod -> new PodBuilder(pod)
                        .withNewStatus()
                        .withPhase("Running")
                        .withPodIP(ip)
                        .addNewPodIP(ip)
                        .addNewCondition()
                        .withType("Ready")
                        .withStatus("True")
                        .endCondition()
                        .endStatus()
                        .build());
    }
}
