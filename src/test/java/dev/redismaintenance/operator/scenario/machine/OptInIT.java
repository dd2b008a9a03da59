package dev.redismaintenance.operator.scenario.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.client.Fabric8Kubernetes;
import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.operator.support.Ground;
import io.fabric8.kubernetes.client.KubernetesClient;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Reads the annotation {@code automatic} from a real API server, with the chart's permissions. The pods run no server. */
class OptInIT {
    private final Ground ground = new Ground();
    private final Kubernetes kubernetes = new Fabric8Kubernetes(ground.account());

    @AfterEach
    void end() {
        ground.client.pods().inNamespace(ground.namespace).withGracePeriod(0).delete();
        ground.close();
    }

    @Test
    void the_annotation_of_the_pod_or_of_its_stateful_set_opts_in() throws KubernetesException {
        assertTrue(kubernetes.hasOptedIn(ground.namespace, podOfSet("by-pod", true, false)));
        assertTrue(kubernetes.hasOptedIn(ground.namespace, podOfSet("by-set", false, true)));
        assertFalse(kubernetes.hasOptedIn(ground.namespace, podOfSet("by-neither", false, false)));
    }

    @Test
    void a_stateful_set_that_may_not_be_read_counts_as_opted_in() throws KubernetesException {
        PodFacts pod = podOfSet("hidden", false, false);

        try (KubernetesClient forbidden = ground.user("reader", "get")) {
            assertTrue(new Fabric8Kubernetes(forbidden).hasOptedIn(ground.namespace, pod));
        }
    }

    private PodFacts podOfSet(String set, boolean onPod, boolean onSet) throws KubernetesException {
        String uid = ground.client
                .resource("""
                apiVersion: apps/v1
                kind: StatefulSet
                metadata: {name: %1$s, namespace: %2$s, annotations: {%3$s: "%4$s"}}
                spec:
                  selector: {matchLabels: {app: %1$s}}
                  template:
                    metadata: {labels: {app: %1$s}}
                    spec: {containers: [{name: server, image: none}]}
                """.formatted(set, ground.namespace, AutomaticOptIn.ANNOTATION, onSet))
                .create()
                .getMetadata()
                .getUid();
        ground.client
                .resource("""
                apiVersion: v1
                kind: Pod
                metadata:
                  name: %1$s-0
                  namespace: %2$s
                  annotations: {%3$s: "%4$s"}
                  ownerReferences: [{apiVersion: apps/v1, kind: StatefulSet, name: %1$s, uid: "%5$s", controller: true}]
                spec: {nodeName: nobodys, containers: [{name: server, image: none}]}
                """.formatted(set, ground.namespace, AutomaticOptIn.ANNOTATION, onPod, uid))
                .create();
        return kubernetes.pod(ground.namespace, set + "-0").orElseThrow();
    }
}
