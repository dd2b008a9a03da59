package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.Mode;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.operator.resource.AutomaticMaintenance;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.tier.Core;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBindingBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBuilder;
import io.fabric8.kubernetes.api.model.rbac.PolicyRuleBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Who may have a Kubernetes Node cordoned through a NodeMaintenance, by the checked-in policy on a real API server? */
@Core
class NodePolicyIT {
    private static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);
    private static final String PATCH_NEEDED = "needs the verb patch on that Node";
    private static final String LABEL_STAYS = "records who created this NodeMaintenance";

    @Test
    void only_who_may_patch_the_kubernetes_node_may_name_it_or_switch_it_on() throws IOException {
        withPolicy((ground, anna, omar) -> {
            omar.resource(request(ground, "his", "worker-1")).create();
            refused(() -> omar.resource(request(ground, "another", "worker-2")).create());
            NodeMaintenance ofPod = request(ground, "pod", null);
            ofPod.getSpec().setPodName("cache-0");
            anna.resource(ofPod).create();
            edit(anna, ofPod, spec -> spec.setMode(Mode.Off));
            edit(anna, ofPod, spec -> spec.setMode(Mode.On));
            sheMayStopWhatHeHasBegunAndNotLetItGoOn(anna, omar, request(ground, "his", "worker-1"));
        });
    }

    @Test
    void nobody_can_change_whether_a_maintenance_of_a_kubernetes_node_is_automatic() throws IOException {
        withPolicy((ground, anna, omar) -> {
            NodeMaintenance automatic = request(ground, "automatic", "worker-1");
            automatic.getMetadata().setLabels(Map.of(AutomaticMaintenance.LABEL, "true"));
            refused(() -> anna.resource(automatic).create());
            ground.account().resource(automatic).create();
            NodeMaintenance his = omar.resource(request(ground, "his", "worker-1")).create();
            for (KubernetesClient user : List.of(anna, omar)) {
                for (String labels : List.of("null", automatic("null"), automatic("'false'"), automatic("'True'"))) {
                    refused(LABEL_STAYS, () -> patch(user, automatic, "{'metadata': {'labels': " + labels + "}}"));
                }
                refused(LABEL_STAYS, () -> user.resource(request(ground, "automatic", "worker-1")).update());
                refused(LABEL_STAYS, () -> patch(user, his, "{'metadata': {'labels': " + automatic("'true'") + "}}"));
            }
            // the status is a subresource of its own, and a write to it leaves the labels alone
            named(ground.account(), automatic).subresource("status").patch(MERGE, "{\"metadata\": {\"labels\": null}}");
            patch(anna, automatic, "{'metadata': {'labels': {'team': 'a'}, 'annotations': {'note': 'b'}, 'finalizers': ['a.example/b']}}");
            edit(anna, automatic, spec -> spec.setMode(Mode.Off));
            refused(() -> edit(anna, automatic, NodePolicyIT::on));
            named(anna, automatic).delete();
            refused(LABEL_STAYS, () -> patch(anna, automatic, "{'metadata': {'labels': null}}"));
            assertTrue(AutomaticMaintenance.is(named(anna, automatic).get()));
            patch(anna, automatic, "{'metadata': {'finalizers': null}}");
            assertNull(named(anna, automatic).get());
        });
    }

    @Test
    void only_who_may_patch_the_kubernetes_node_may_have_a_request_that_is_given_up_tried_again() throws IOException {
        withPolicy((ground, anna, omar) -> {
            NodeMaintenance once = request(ground, "once", "worker-1");
            once.getSpec().setGiveUpWhenRefused(true);
            omar.resource(once).create();
            refused(() -> edit(anna, once, spec -> spec.setReason("again")));
            refused(() -> edit(anna, once, spec -> spec.setMode(Mode.Enter)));
            refused(() -> edit(anna, once, spec -> spec.setGiveUpWhenRefused(false)));
            String begun = "{\"status\": {\"since\": \"2026-01-01T00:00:00Z\"}}";
            refused("nodemaintenances/status", () -> named(anna, once).subresource("status").patch(MERGE, begun));
            patch(anna, once, "{'metadata': {'annotations': {'note': 'no new attempt'}}}");
            edit(anna, once, spec -> spec.setMode(Mode.Off));
            edit(omar, once, NodePolicyIT::on);
            edit(omar, once, spec -> spec.setReason("again"));
            named(ground.account(), once).subresource("status").patch(MERGE, begun);
            edit(anna, once, spec -> spec.setReason("it has begun"));
        });
    }

    /** Anna may edit the namespace; Omar may also patch worker-1. */
    private interface Story {
        void with(Ground ground, KubernetesClient anna, KubernetesClient omar);
    }

    private static void withPolicy(Story story) throws IOException {
        try (Ground ground = new Ground();
                KubernetesClient anna = ground.user("anna", "create", "get", "update", "patch", "delete");
                KubernetesClient omar = ground.user("omar", "create", "get", "update", "patch")) {
            mayPatch(ground, "omar", "worker-1");
            List<HasMetadata> policy = policy(ground);
            Runnable probe = () -> anna.resource(request(ground, "probe", "worker-1")).dryRun().create();
            try {
                Awaitility.await("the policy is in force").atMost(Duration.ofSeconds(30)).untilAsserted(() -> refused(probe));
                story.with(ground, anna, omar);
            } finally {
                policy.forEach(o -> ground.client.resource(o).delete());
            }
            // the API server follows a moment later, and the next test would take the old policy for its own
            Awaitility.await("the policy is gone").atMost(Duration.ofSeconds(30)).untilAsserted(() -> assertDoesNotThrow(probe::run));
        }
    }

    private static String automatic(String value) {
        return "{'" + AutomaticMaintenance.LABEL + "': " + value + "}";
    }

    private static void patch(KubernetesClient user, NodeMaintenance named, String json) {
        named(user, named).patch(MERGE, json.replace('\'', '"'));
    }

    private static Resource<NodeMaintenance> named(KubernetesClient user, NodeMaintenance m) {
        return user.resources(NodeMaintenance.class).inNamespace(m.getMetadata().getNamespace()).withName(m.getMetadata().getName());
    }

    private static void sheMayStopWhatHeHasBegunAndNotLetItGoOn(KubernetesClient anna, KubernetesClient omar, NodeMaintenance his) {
        edit(anna, his, spec -> spec.setReason("kernel patch"));
        anna.resource(his).fieldManager("git").forceConflicts().serverSideApply();
        for (Consumer<NodeMaintenanceSpec> stop : List.<Consumer<NodeMaintenanceSpec>>of(spec -> spec.setMode(Mode.Off),
                spec -> spec.setMode(Mode.Leave),
                spec -> spec.setDryRun(true))) {
            edit(anna, his, stop);
            edit(anna, his, spec -> spec.setReason("kernel patch, later"));
            refused(() -> edit(anna, his, NodePolicyIT::on));
            edit(omar, his, NodePolicyIT::on);
        }
        anna.resource(his).delete();
    }

    private static void on(NodeMaintenanceSpec spec) {
        spec.setMode(Mode.On);
        spec.setDryRun(false);
    }

    /** Of what the API server has, by its name alone: else the client would take the given one for that. */
    private static void edit(KubernetesClient user, NodeMaintenance named, Consumer<NodeMaintenanceSpec> change) {
        named(user, named).edit(m -> {
            change.accept(m.getSpec());
            return m;
        });
    }

    private static void refused(Runnable attempt) {
        refused(PATCH_NEEDED, attempt);
    }

    private static void refused(String why, Runnable attempt) {
        KubernetesClientException e = assertThrows(KubernetesClientException.class, attempt::run);
        assertTrue(e.getMessage().contains(why), e.getMessage());
    }

    private static NodeMaintenance request(Ground ground, String name, String node) {
        NodeMaintenance m = new NodeMaintenance();
        m.setMetadata(new ObjectMetaBuilder().withNamespace(ground.namespace).withName(name).build());
        m.setSpec(new NodeMaintenanceSpec());
        m.getSpec().setNodeName(node);
        return m;
    }

    private static List<HasMetadata> policy(Ground ground) throws IOException {
        try (InputStream file = new FileInputStream("helm/redis-maintenance-operator/files/node-policy.yaml")) {
            return ground.client.load(file).serverSideApply();
        }
    }

    private static void mayPatch(Ground ground, String user, String node) {
        String name = ground.namespace + "-" + user;
        ground.client.resource(new ClusterRoleBuilder().withNewMetadata().withName(name).endMetadata()
                .withRules(new PolicyRuleBuilder().withApiGroups("").withResources("nodes").withResourceNames(node).withVerbs("patch").build()).build()).create();
        ground.client.resource(new ClusterRoleBindingBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewRoleRef("rbac.authorization.k8s.io", "ClusterRole", name)
                .addNewSubject().withKind("User").withName(user).withApiGroup("rbac.authorization.k8s.io").endSubject().build()).create();
    }
}
