package dev.redismaintenance.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.javaoperatorsdk.operator.api.reconciler.Constants;
import io.quarkiverse.operatorsdk.runtime.RunTimeOperatorConfiguration;
import io.smallrye.config.WithDefault;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The namespaces that the operator watches, for each form in which Quarkus passes the setting. */
class ServedNamespacesTest {
    private static List<String> served(String... setting) {
        try (KubernetesClient client = new KubernetesClientBuilder()
                .withConfig(new ConfigBuilder()
                        .withAutoConfigure(false)
                        .withNamespace("team")
                        .build())
                .build()) {
            return OperatorBeans.served(client, List.of(setting));
        }
    }

    @Test
    void all_where_none_is_set() throws NoSuchMethodException {
        String unset = RunTimeOperatorConfiguration.class
                .getMethod("namespaces")
                .getAnnotation(WithDefault.class)
                .value();
        assertEquals(List.of(), served(unset));
        assertEquals(List.of(), served(Constants.WATCH_ALL_NAMESPACES));
    }

    @Test
    void those_that_are_named_and_its_own() {
        assertEquals(List.of("cache", "team"), served("cache", Constants.WATCH_CURRENT_NAMESPACE));
    }
}
