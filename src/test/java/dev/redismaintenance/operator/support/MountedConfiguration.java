package dev.redismaintenance.operator.support;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/** Changes a test pod so that its server takes the password from a mounted file, and not from its arguments. */
public final class MountedConfiguration {
    public static final String SOURCE = "ConfigMap cache-conf, key redis.conf (configuration of the pod)";

    private MountedConfiguration() {}

    /**
     * Creates the ConfigMap. The file is saved in Latin-1, so it lies in {@code binaryData}. The server includes it,
     * because the test's kubelet puts its own arguments first.
     */
    public static UnaryOperator<Pod> of(Ground ground, String file) {
        ground.client
                .resource(new ConfigMapBuilder()
                        .withNewMetadata()
                        .withNamespace(ground.namespace)
                        .withName("cache-conf")
                        .endMetadata()
                        .addToBinaryData(
                                "redis.conf",
                                Base64.getEncoder().encodeToString(file.getBytes(StandardCharsets.ISO_8859_1)))
                        .build())
                .create();
        return pod -> {
            Container server = pod.getSpec().getContainers().getFirst();
            server.getArgs().removeAll(List.of("--requirepass", "--masterauth", "$(REDIS_PASSWORD)"));
            return new PodBuilder(pod)
                    .editSpec()
                    .addNewVolume()
                    .withName("conf")
                    .withNewConfigMap()
                    .withName("cache-conf")
                    .endConfigMap()
                    .endVolume()
                    .editFirstContainer()
                    .addToArgs("--include", "/conf/redis.conf")
                    .addNewVolumeMount()
                    .withName("conf")
                    .withMountPath("/conf")
                    .endVolumeMount()
                    .endContainer()
                    .endSpec()
                    .build();
        };
    }
}
