package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.rbac.ClusterRole;
import io.fabric8.kubernetes.api.model.rbac.ClusterRoleBinding;
import io.fabric8.kubernetes.api.model.rbac.PolicyRule;
import io.fabric8.kubernetes.api.model.rbac.Role;
import io.fabric8.kubernetes.api.model.rbac.RoleBinding;
import io.fabric8.kubernetes.api.model.rbac.Subject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which rights does the chart give to whom? Every one is listed here, so that one more fails; that none of them can be left out is
 * {@link dev.redismaintenance.operator.scenario.process.RbacIT}'s question.
 */
class RightsTest {
    private static final Set<String> NAMESPACE = Set.of("get nodemaintenances", "list nodemaintenances", "watch nodemaintenances", "patch nodemaintenances",
            "patch nodemaintenances/status", "get pods", "list pods", "watch pods", "patch pods", "patch pods/status",
            "get configmaps", "list configmaps", "watch configmaps", "create configmaps", "patch configmaps", "delete configmaps",
            "get secrets", "create events", "get statefulsets",
            "create leases", "get leases redis-maintenance", "update leases redis-maintenance");
    private static final Set<String> WHOLE_NODES =
            Set.of("create nodemaintenances", "delete nodemaintenances", "create pods/eviction", "delete pods",
            "get persistentvolumeclaims", "list resourcequotas");
    private static final Set<String> WHOLE_NODES_EVERYWHERE = Set.of("get nodes", "patch nodes", "get persistentvolumes");

    @Test
    void for_all_namespaces_one_ClusterRole_and_of_Kubernetes_Nodes_the_list() {
        assertEquals(Map.of("everywhere", plus(NAMESPACE, "list nodes", "watch nodes")), operator("redis-maintenance", Chart.MANUAL));
    }

    @Test
    void for_some_namespaces_a_Role_in_each_and_cluster_wide_nothing_but_the_list_of_Kubernetes_Nodes() {
        assertEquals(Map.of("a", plus(NAMESPACE), "b", plus(NAMESPACE), "everywhere", plus(Set.of(), "list nodes", "watch nodes")),
                operator("redis-maintenance", "watchNamespaces: [a, b]\n" + Chart.MANUAL));
    }

    @Test
    void without_that_list_nothing_at_all_is_cluster_wide() {
        assertEquals(Map.of("a", plus(NAMESPACE)), operator("a", "{watchNamespaces: [a], nodes: { list: false }}"));
    }

    @Test
    void only_where_nodeName_is_allowed_may_it_cordon_make_NodeMaintenances_and_evict_pods() {
        assertEquals(Map.of("a", with(NAMESPACE, WHOLE_NODES), "everywhere", with(Set.of("list nodes", "watch nodes"),
                WHOLE_NODES_EVERYWHERE)),
                operator("a", "{watchNamespaces: [a], nodeName: { allowed: true }, " + Chart.MANUAL + "}"));
        assertEquals(Map.of("everywhere", with(with(plus(NAMESPACE, "list nodes", "watch nodes"), WHOLE_NODES), WHOLE_NODES_EVERYWHERE)),
                operator("a", "{nodes: { list: false }, nodeName: { allowed: true }}"));
    }

    @Test
    void automatic_maintenance_adds_the_watch_of_StatefulSets_its_verdicts_and_the_list_of_budgets() {
        Set<String> added = operator("home", "{watchNamespaces: [a], automatic: { enabled: true }}").get("a");
        added.removeAll(with(NAMESPACE, WHOLE_NODES));
        assertEquals(Set.of("list statefulsets", "watch statefulsets", "list poddisruptionbudgets", "list protectedclusters",
                "watch protectedclusters", "create protectedclusters", "patch protectedclusters", "delete protectedclusters",
                "update protectedclusters/status"),
                added);
    }

    @Test
    void the_right_to_read_StatefulSets_can_be_left_out() {
        Set<String> less = plus(NAMESPACE);
        less.remove("get statefulsets");
        assertEquals(Map.of("a", less), operator("a", "{watchNamespaces: [a], nodes: { list: false }, statefulSets: { get: false }}"));
    }

    @Test
    void the_webhook_adds_its_own_secret_its_own_configurations_and_for_all_namespaces_their_list() {
        Set<String> secret = Set.of("get secrets " + WebhookValuesTest.WEBHOOK, "watch secrets " + WebhookValuesTest.WEBHOOK,
                "update secrets " + WebhookValuesTest.WEBHOOK);
        String configuration = " validatingwebhookconfigurations " + WebhookValuesTest.WEBHOOK;
        Set<String> automatic = operator("home", Chart.NO_WEBHOOK).get("everywhere");
        assertEquals(Map.of("home", secret, "everywhere",
                plus(automatic, "get" + configuration, "watch" + configuration, "patch" + configuration, "get" + configuration + "-held",
                        "watch" + configuration + "-held", "patch" + configuration + "-held", "list namespaces", "watch namespaces")),
                operator("home", WebhookValuesTest.enabled("")));

        Map<String, Set<String>> some = operator("home", "watchNamespaces: [a]\n" + Chart.NO_WEBHOOK);
        assertEquals(Map.of("home", secret, "a", some.get("a"), "everywhere",
                plus(some.get("everywhere"), "get" + configuration + "-home", "watch" + configuration + "-home",
                                "patch" + configuration + "-home", "get" + configuration + "-home-held",
                                "watch" + configuration + "-home-held", "patch" + configuration + "-home-held")),
                operator("home", WebhookValuesTest.enabled("") + "watchNamespaces: [a]"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodeName: { allowed: true }\n" + Chart.MANUAL + "\n", "automatic: { enabled: true }\n"})
    void an_operator_that_must_not_delete_pods_has_no_right_to(String values) {
        Set<String> lost = operator("a", values).get("everywhere");
        lost.removeAll(operator("a", values + "operator: { deleteAfterRefusedEviction: false }").get("everywhere"));
        assertEquals(Set.of("delete pods"), lost);
    }

    @Test
    void the_page_on_permissions_lists_what_each_value_grants_and_no_more() throws IOException {
        Set<String> manual = documented("For manual maintenances");
        Set<String> wholeNodes = documented("With `nodeName.allowed` or `automatic.enabled`");
        Set<String> automatic = with(wholeNodes, documented("With `automatic.enabled` only"));
        assertEquals(manual, operator("a", Chart.MANUAL).get("everywhere"));
        String least = "{nodes: { list: false }, statefulSets: { get: false }, %s}";
        Set<String> always = operator("a", least.formatted("")).get("everywhere");
        assertEquals(with(always, wholeNodes), operator("a", least.formatted("nodeName: { allowed: true }")).get("everywhere"));
        assertEquals(with(always, automatic),
                operator("a", least.formatted("automatic: { enabled: true, webhook: { enabled: false } }")).get("everywhere"));
        assertEquals(with(manual, automatic), operator("a", Chart.NO_WEBHOOK).get("everywhere"));
        Map<String, Set<String>> webhook = operator("a", "");
        assertEquals(with(with(manual, automatic), documented("With `automatic.webhook.enabled`")),
                with(webhook.get("everywhere"), webhook.get("a")));
    }

    /** From the first column of the table under a heading: {@code `resource`: verb, verb}, with semicolons between several. */
    private static Set<String> documented(String heading) throws IOException {
        Pattern permission = Pattern.compile("`([\\w/]+)`(?: named `([\\w-]+)`)?: ([\\w, ]+)");
        return Files.readAllLines(Path.of("docs/reference/permissions.md")).stream().dropWhile(line -> !line.equals("### " + heading)).skip(1)
                .takeWhile(line -> !line.startsWith("#")).filter(line -> line.startsWith("| `"))
                .flatMap(row -> permission.matcher(row.split("\\|")[1].strip()).results())
                .flatMap(found -> Stream.of(found.group(3).split(", "))
                        .map(verb -> verb + " " + found.group(1) + (found.group(2) == null ? "" : " " + found.group(2))))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Test
    void users_see_or_edit_by_the_clusters_own_roles_and_override_by_none() {
        Map<String, ClusterRole> roles = Chart.of(ClusterRole.class, Chart.objects("cache", "")).stream()
                .collect(Collectors.toMap(r -> r.getMetadata().getName(), r -> r));
        Set<String> verdicts = Set.of("get protectedclusters", "list protectedclusters", "watch protectedclusters");
        assertEquals(plus(verdicts, "get nodemaintenances", "list nodemaintenances", "watch nodemaintenances"),
                rights(roles.get("redis-maintenance-view").getRules()));
        assertEquals(plus(verdicts, "get nodemaintenances", "list nodemaintenances", "watch nodemaintenances", "create nodemaintenances",
                "update nodemaintenances", "patch nodemaintenances", "delete nodemaintenances", "deletecollection nodemaintenances"),
                rights(roles.get("redis-maintenance-edit").getRules()));
        assertEquals(plus(Set.of(), "override nodemaintenances"), rights(roles.get("redis-maintenance-override").getRules()));
        assertEquals(Map.of("redis-maintenance-view", Set.of("aggregate-to-view"), "redis-maintenance-edit", Set.of("aggregate-to-edit")), aggregated(""));
        assertEquals(Map.of(), aggregated("userRoles: { aggregate: false }"));
    }

    private static Map<String, Set<String>> aggregated(String values) {
        Map<String, Set<String>> aggregated = new TreeMap<>();
        for (ClusterRole role : Chart.of(ClusterRole.class, Chart.objects("cache", values))) {
            role.getMetadata().getLabels().keySet().stream().filter(l -> l.startsWith("rbac.authorization.k8s.io/"))
                    .forEach(l -> aggregated.computeIfAbsent(role.getMetadata().getName(), n -> new TreeSet<>()).add(l.replaceFirst(".*/", "")));
        }
        return aggregated;
    }

    /** What the operator's ServiceAccount is bound to, by namespace. */
    private static Map<String, Set<String>> operator(String namespace, String values) {
        List<HasMetadata> objects = Chart.objects(namespace, values);
        Map<String, Set<String>> granted = new TreeMap<>();
        for (RoleBinding binding : Chart.of(RoleBinding.class, objects)) {
            assertEquals(List.of(new Subject("", "ServiceAccount", Chart.NAME, namespace)), ungrouped(binding.getSubjects()));
            Chart.of(Role.class, objects).stream().filter(r -> r.getMetadata().getName().equals(binding.getRoleRef().getName())
                            && r.getMetadata().getNamespace().equals(binding.getMetadata().getNamespace()))
                    .forEach(r -> granted.computeIfAbsent(r.getMetadata().getNamespace(), n -> new TreeSet<>()).addAll(rights(r.getRules())));
        }
        for (ClusterRoleBinding binding : Chart.of(ClusterRoleBinding.class, objects)) {
            assertEquals(List.of(new Subject("", "ServiceAccount", Chart.NAME, namespace)), ungrouped(binding.getSubjects()));
            Chart.of(ClusterRole.class, objects).stream().filter(r -> r.getMetadata().getName().equals(binding.getRoleRef().getName()))
                    .forEach(r -> granted.computeIfAbsent("everywhere", n -> new TreeSet<>()).addAll(rights(r.getRules())));
        }
        return granted;
    }

    private static List<Subject> ungrouped(List<Subject> subjects) {
        return subjects.stream().map(s -> new Subject("", s.getKind(), s.getName(), s.getNamespace())).toList();
    }

    private static Set<String> rights(List<PolicyRule> rules) {
        return rules.stream().flatMap(rule -> rule.getResources().stream().flatMap(r -> rule.getVerbs().stream().flatMap(v -> rule.getResourceNames().isEmpty()
                ? Stream.of(v + " " + r) : rule.getResourceNames().stream().map(n -> v + " " + r + " " + n)))).collect(Collectors.toCollection(TreeSet::new));
    }

    private static Set<String> plus(Set<String> rights, String... more) {
        Set<String> all = new TreeSet<>(rights);
        all.addAll(Set.of(more));
        return all;
    }

    private static Set<String> with(Set<String> rights, Set<String> more) {
        return plus(rights, more.toArray(String[]::new));
    }
}
