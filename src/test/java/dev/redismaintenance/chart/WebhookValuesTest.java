package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingAdmissionPolicy;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhook;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the manifests that the Helm chart renders for the values below {@code automatic.webhook}. */
class WebhookValuesTest {
    static final String HOME = "redis-maintenance";
    static final String WEBHOOK = Chart.NAME + "-webhook";

    /** @param more further keys of {@code automatic.webhook}, in YAML's flow style */
    static String enabled(String more) {
        return "automatic: { enabled: true, webhook: { enabled: true, " + more + " } }\n";
    }

    @Test
    void the_defaults_protect_and_fail_closed() {
        String spelledOut = enabled("failClosed: Protected") + "operator: { healRestartedClusters: true }";

        assertEquals(Chart.objects(HOME, spelledOut), Chart.objects(HOME, ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "watchNamespaces: [cache] | true | true",
                "watchNamespaces: [cache, redis-maintenance] | true | true",
                "{watchNamespaces: [cache], crds: { create: false }, policies: { create: false }} | true | true",
                "{nodes: { list: false }, automatic: { enabled: true }} | true | true",
                Chart.NO_WEBHOOK + " | true | false",
                "watchNamespaces: [redis-maintenance] | true | false",
                Chart.MANUAL + " | false | false",
                "nodes: { list: false } | false | false",
                "statefulSets: { get: false } | false | false",
                "policies: { create: false } | false | false"
            })
    void the_defaults_yield_to_the_values_that_are_set(String values, boolean automatic, boolean webhook) {
        List<EnvVar> variables =
                pod(Chart.objects(HOME, values)).getContainers().getFirst().getEnv();

        assertTrue(
                variables.contains(new EnvVar("REDIS_MAINTENANCE_AUTOMATIC", String.valueOf(automatic), null)),
                variables::toString);
        assertEquals(webhook, variables.contains(new EnvVar("REDIS_MAINTENANCE_WEBHOOK_ENABLED", "true", null)));
        assertEquals(webhook, names(HOME, values).stream().anyMatch(name -> name.contains("webhook")));
    }

    @Test
    void the_webhook_fails_open_soon_and_starts_nothing_on_a_dry_run() {
        ValidatingWebhook webhook = webhook(Chart.objects(HOME, enabled("")));

        assertEquals("Ignore", webhook.getFailurePolicy());
        assertEquals(3, webhook.getTimeoutSeconds());
        assertEquals("NoneOnDryRun", webhook.getSideEffects());
    }

    @Test
    void the_webhook_for_deletions_always_fails_open_within_ten_seconds_and_can_be_switched_off() {
        ValidatingWebhook deletions =
                webhooks("failurePolicy: Fail, timeoutSeconds: 30").get(1);

        assertEquals("Ignore", deletions.getFailurePolicy());
        assertEquals(9, deletions.getTimeoutSeconds());
        assertEquals(1, webhooks("delayDeletions: false").size());
    }

    private static List<ValidatingWebhook> webhooks(String values) {
        return Chart.of(ValidatingWebhookConfiguration.class, Chart.objects(HOME, enabled(values)))
                .get(0)
                .getWebhooks();
    }

    @Test
    void the_chart_sets_nothing_that_the_operator_writes() {
        List<HasMetadata> objects = Chart.objects(HOME, enabled(""));

        assertNull(webhook(objects).getClientConfig().getCaBundle());
        assertNull(webhook(objects).getClientConfig().getService().getPath());
        assertEquals(
                List.of(),
                Chart.of(ValidatingWebhookConfiguration.class, objects).get(1).getWebhooks());
        assertEquals(Map.of(), Chart.only(Secret.class, objects).orElseThrow().getData());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "watchNamespaces: [cache]",
                "fullnameOverride: a23456789-b23456789-c23456789-d23456789-e23456789-f234-678"
            })
    void the_operator_is_told_the_names_of_its_objects_and_the_service_leads_to_its_port(String more) {
        List<HasMetadata> objects = Chart.objects(HOME, enabled("requestSeconds: 30, failClosed: Held") + more);
        Service service = Chart.only(Service.class, objects).orElseThrow();
        Container container = pod(objects).getContainers().get(0);

        String configuration = variable(container, "CONFIGURATION");
        assertEquals(
                List.of(configuration, configuration + "-held"), names(ValidatingWebhookConfiguration.class, objects));
        assertEquals("Held", variable(container, "FAIL_CLOSED"));
        assertEquals(name(Secret.class, objects), variable(container, "SECRET"));
        assertEquals(name(Service.class, objects), variable(container, "SERVICE"));
        assertEquals("30", variable(container, "REQUEST_SECONDS"));
        assertEquals(
                name(Service.class, objects),
                webhook(objects).getClientConfig().getService().getName());
        assertTrue(name(Service.class, objects).length() <= 63);
        assertEquals(
                container.getPorts().get(1).getName(),
                service.getSpec().getPorts().get(0).getTargetPort().getStrVal());
    }

    @Test
    void the_network_policy_admits_everyone_to_the_webhook_unless_told_otherwise() {
        assertEquals("webhook", ingress("").getPorts().get(0).getPort().getStrVal());
        assertEquals(List.of(), ingress("").getFrom());
        assertEquals(
                "192.0.2.0/28",
                ingress("ingressFrom: [{ ipBlock: { cidr: 192.0.2.0/28 } }]")
                        .getFrom()
                        .get(0)
                        .getIpBlock()
                        .getCidr());
    }

    @Test
    void two_releases_of_one_name_share_no_object() {
        String shared = enabled("certManager: { enabled: true }")
                + "crds: { create: false }\npolicies: { create: false }\nuserRoles: { create: false }\n";
        Set<String> both = names("operator-a", shared + "watchNamespaces: [a]");
        both.retainAll(names("operator-b", shared + "watchNamespaces: [b]"));

        assertEquals(Set.of(), both);
    }

    @Test
    void the_policy_of_the_webhook_does_not_depend_on_the_shared_policies() {
        String without = "policies: { create: false }";

        assertEquals(
                List.of(WEBHOOK, WEBHOOK + "-held"),
                names(ValidatingAdmissionPolicy.class, Chart.objects(HOME, enabled("") + without)));
        assertEquals(
                List.of(),
                Chart.of(
                        ValidatingAdmissionPolicy.class,
                        Chart.objects(HOME, enabled("createPolicy: false") + without)));
    }

    @Test
    void cert_manager_issues_the_mounted_certificate_from_a_ca_that_keeps_its_key() {
        List<HasMetadata> objects = Chart.objects(HOME, enabled("certManager: { enabled: true }"));
        JsonNode certificate = spec(objects, "Certificate", WEBHOOK);
        JsonNode issuer =
                spec(objects, "Issuer", certificate.at("/issuerRef/name").asText());
        JsonNode ca = spec(objects, "Certificate", WEBHOOK + "-ca");
        Container container = pod(objects).getContainers().get(0);

        assertEquals(
                WEBHOOK + "." + HOME + ".svc", certificate.at("/dnsNames/0").asText());
        assertEquals(ca.get("secretName"), issuer.at("/ca/secretName"));
        assertEquals("Never", ca.at("/privateKey/rotationPolicy").asText());
        assertTrue(spec(objects, "Issuer", ca.at("/issuerRef/name").asText()).has("selfSigned"));
        assertEquals(
                certificate.get("secretName").asText(),
                pod(objects).getVolumes().get(0).getSecret().getSecretName());
        assertEquals(container.getVolumeMounts().get(0).getMountPath(), variable(container, "CERTIFICATE"));
        assertEquals(HOME + "/" + WEBHOOK, annotations(objects).get("cert-manager.io/inject-ca-from"));
    }

    @Test
    void aks_is_told_to_leave_the_configuration_alone_unless_the_values_say_otherwise() {
        String enforcer = "admissions.enforcer/disabled";

        assertEquals(Map.of(enforcer, "true"), annotations(Chart.objects(HOME, enabled("annotations: null"))));
        assertEquals(
                Map.of(enforcer, "true", "team", "caches"),
                annotations(Chart.objects(HOME, enabled("annotations: { team: caches }"))));
        assertEquals(
                Map.of(enforcer, "false"),
                annotations(Chart.objects(HOME, enabled("annotations: { " + enforcer + ": 'false' }"))));
    }

    private static Map<String, String> annotations(List<HasMetadata> objects) {
        return Chart.of(ValidatingWebhookConfiguration.class, objects)
                .get(0)
                .getMetadata()
                .getAnnotations();
    }

    @Test
    void an_existing_issuer_replaces_the_ca_of_the_chart() {
        List<HasMetadata> objects = Chart.objects(
                HOME, enabled("certManager: { enabled: true, issuerRef: { kind: ClusterIssuer, name: internal } }"));

        assertEquals(
                List.of("Certificate"),
                objects.stream()
                        .filter(o -> o.getApiVersion().startsWith("cert-manager.io/"))
                        .map(HasMetadata::getKind)
                        .toList());
        assertEquals(
                "{\"kind\":\"ClusterIssuer\",\"name\":\"internal\"}",
                spec(objects, "Certificate", WEBHOOK).get("issuerRef").toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "'' | automatic: { enabled: false, webhook: { enabled: true } } | Set automatic.enabled=true",
                "'' | watchNamespaces: [redis-maintenance] | The webhook would protect nothing",
                "'' | watchNamespaces: [kube-system, redis-maintenance] | The webhook would protect nothing",
                "certManager: { issuerRef: { name: internal } } | '' | Set automatic.webhook.certManager.enabled=true",
                "certManager: { enabled: true, issuerRef: { kind: Issuer } } | '' | /automatic/webhook/certManager/issuerRef",
                "failurePolicy: fail | '' | /automatic/webhook/failurePolicy",
                "failClosed: true | '' | /automatic/webhook/failClosed",
                "timeoutSeconds: 31 | '' | /automatic/webhook/timeoutSeconds",
                "requestSeconds: 0 | '' | /automatic/webhook/requestSeconds",
                "namespaceSelector: { team: caches } | '' | team",
                "matchConditions: [{ name: caches }] | '' | /automatic/webhook/matchConditions/0"
            })
    void senseless_values_are_refused_with_the_cause(String webhook, String more, String message) {
        String values = more.startsWith("automatic") ? more : enabled(webhook) + more;

        Exception e = assertThrows(IllegalStateException.class, () -> Chart.objects(HOME, values));

        assertTrue(e.getMessage().contains(message), e.getMessage());
    }

    private static NetworkPolicyIngressRule ingress(String more) {
        String values = enabled(more) + "networkPolicy: { ingressFrom: [{ podSelector: {} }] }";
        return Chart.only(NetworkPolicy.class, Chart.objects(HOME, values))
                .orElseThrow()
                .getSpec()
                .getIngress()
                .get(1);
    }

    private static JsonNode spec(List<HasMetadata> objects, String kind, String name) {
        HasMetadata found = objects.stream()
                .filter(o ->
                        o.getKind().equals(kind) && o.getMetadata().getName().equals(name))
                .findFirst()
                .orElseThrow();
        return new JsonMapper().valueToTree(found).get("spec");
    }

    private static Set<String> names(String namespace, String values) {
        return Chart.objects(namespace, values).stream()
                .map(o -> o.getKind() + " " + o.getMetadata().getNamespace() + "/"
                        + o.getMetadata().getName())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static List<String> names(Class<? extends HasMetadata> kind, List<HasMetadata> objects) {
        return Chart.of(kind, objects).stream()
                .map(object -> object.getMetadata().getName())
                .toList();
    }

    private static String name(Class<? extends HasMetadata> kind, List<HasMetadata> objects) {
        return Chart.only(kind, objects).orElseThrow().getMetadata().getName();
    }

    private static String variable(Container container, String suffix) {
        return container.getEnv().stream()
                .filter(e -> e.getName().equals("REDIS_MAINTENANCE_WEBHOOK_" + suffix))
                .map(EnvVar::getValue)
                .findFirst()
                .orElseThrow();
    }

    private static PodSpec pod(List<HasMetadata> objects) {
        return Chart.only(Deployment.class, objects)
                .orElseThrow()
                .getSpec()
                .getTemplate()
                .getSpec();
    }

    private static ValidatingWebhook webhook(List<HasMetadata> objects) {
        return Chart.of(ValidatingWebhookConfiguration.class, objects)
                .get(0)
                .getWebhooks()
                .get(0);
    }
}
