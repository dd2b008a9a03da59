package dev.redismaintenance.chart;

import static dev.redismaintenance.chart.WebhookValuesTest.HOME;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.FreePort;
import dev.redismaintenance.operator.support.RightsUsed;
import dev.redismaintenance.webhook.InstalledWebhook;
import dev.redismaintenance.webhook.Policies;
import dev.redismaintenance.webhook.Webhook;
import dev.redismaintenance.webhook.WebhookSettings;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** The webhook runs with the roles that the chart adds for it, and no others. {@link RightsTest} lists what they contain. */
class WebhookRightsIT {
    @Test
    void its_rights_let_it_register_and_each_right_is_used() throws Exception {
        int port = FreePort.at("127.0.0.1");
        List<HasMetadata> objects = InstalledWebhook.onLoopback(
                Chart.objects(HOME, WebhookValuesTest.enabled("") + "watchNamespaces: [cache]"), port);
        String name = WebhookValuesTest.WEBHOOK;
        WebhookSettings settings = new WebhookSettings(
                HOME,
                name + "-" + HOME,
                name,
                name,
                Optional.empty(),
                "127.0.0.1",
                port,
                WebhookSettings.Timing.DEFAULT);
        RightsUsed used = new RightsUsed();
        try (ControlPlane api = ControlPlane.start();
                KubernetesClient admin = api.client();
                KubernetesClient account = used.client(new ConfigBuilder(api.config())
                        .withImpersonateUsername("system:serviceaccount:" + HOME + ":" + Chart.NAME)
                        .build())) {
            admin.resource(new NamespaceBuilder()
                            .withNewMetadata()
                            .withName(HOME)
                            .endMetadata()
                            .build())
                    .create();
            objects.forEach(object -> admin.resource(object).create());

            try (Webhook webhook =
                    Webhook.start(account, settings, Policies.of(disruption -> Optional.empty()), outcome -> {})) {
                Awaitility.await().atMost(Duration.ofSeconds(60)).until(webhook::health, Webhook.Health::ready);
            }
        }

        assertEquals(granted(objects), used.used());
    }

    private static Set<String> granted(List<HasMetadata> objects) {
        return Stream.concat(
                        Chart.of(Role.class, objects).stream().flatMap(role -> role.getRules().stream()),
                        Chart.of(ClusterRole.class, objects).stream().flatMap(role -> role.getRules().stream()))
                .flatMap(rule -> rule.getResources().stream()
                        .flatMap(kind -> rule.getVerbs().stream().map(verb -> verb + " " + kind)))
                .collect(Collectors.toSet());
    }
}
