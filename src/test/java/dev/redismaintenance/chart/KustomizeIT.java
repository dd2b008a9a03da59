package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.ground.Kubectl;
import dev.redismaintenance.tier.Core;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Does {@code kubectl apply -k} install the same objects as the chart? Only what says that Helm did it may differ. */
@Core
class KustomizeIT {

    @ParameterizedTest
    @CsvSource({"cluster, ''", "cluster-webhook, ''", "cluster-node-name, 'nodeName: { allowed: true }'",
            "cluster-manual, '" + Chart.MANUAL + "'"})
    void for_all_namespaces_they_are_the_same_and_a_namespace_is_made_as_well(String overlay, String values) throws Exception {
        Map<String, Object> ours = byName(Kubectl.run("kustomize", "k8s/overlays/" + overlay));
        // helm makes it with --create-namespace
        ours.remove("Namespace /redis-maintenance");
        assertSame(byName(chart("redis-maintenance", values)), ours);
    }

    /** The test writes the overlay that a user would. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "cluster-manual | node-name | 'nodeName: { allowed: true }\n" + Chart.MANUAL + "'",
        "cluster-manual | node-name automatic | " + Chart.NO_WEBHOOK,
        "cluster-manual | node-name automatic webhook | ''",
        "cluster | node-name | ''",
        "cluster | node-name automatic | ''"})
    void with_components_they_are_the_same(String base, String components, String values, @TempDir Path directory) throws Exception {
        Path overlay = directory.toRealPath();
        // kustomize refuses absolute paths
        Path k8s = overlay.relativize(Path.of("k8s").toRealPath());
        Files.writeString(overlay.resolve("kustomization.yaml"), "resources: [%s/overlays/%s]\ncomponents: %s".formatted(k8s, base,
                Stream.of(components.split(" ")).map(component -> k8s + "/components/" + component).toList()));
        Map<String, Object> ours = byName(Kubectl.run("kustomize", overlay.toString()));
        ours.remove("Namespace /redis-maintenance");
        assertSame(byName(chart("redis-maintenance", values)), ours);
    }

    @ParameterizedTest
    @ValueSource(strings = {
        "resources: [%1$s/overlays/cluster]",
        "resources: [%1$s/overlays/cluster]\ncomponents: [%1$s/components/node-name, %1$s/components/automatic, %1$s/components/webhook]"})
    void in_another_namespace_they_are_the_same_with_the_webhook(String kustomization, @TempDir Path directory) throws Exception {
        Path overlay = directory.toRealPath();
        Files.writeString(overlay.resolve("kustomization.yaml"),
                "namespace: operators\n" + kustomization.formatted(overlay.relativize(Path.of("k8s").toRealPath())));
        Map<String, Object> ours = byName(Kubectl.run("kustomize", overlay.toString()));
        ours.remove("Namespace /operators");
        assertSame(byName(chart("operators", "")), ours);
    }

    @Test
    void for_one_namespace_they_are_the_same_with_what_a_cluster_has_once() throws Exception {
        Map<String, Object> ours = byName(Kubectl.run("kustomize", "k8s/overlays/namespaced"));
        ours.putAll(byName(Kubectl.run("kustomize", "k8s/cluster-wide")));
        assertSame(byName(chart("cache", "watchNamespaces: [cache]\nnodes: { list: false }")), ours);
    }

    /** kustomize names no user ID, as OpenShift requires. The chart needs these values for that. */
    private static String chart(String namespace, String values) {
        return Chart.render(Chart.NAME, namespace, "podSecurityContext: { runAsUser: null, runAsGroup: null }\n" + values);
    }

    /** One object at a time: both whole would be pages. */
    private static void assertSame(Map<String, Object> chart, Map<String, Object> kustomize) {
        assertEquals(chart.keySet(), kustomize.keySet());
        chart.forEach((name, object) -> assertEquals(object, kustomize.get(name), name));
    }

    private static Map<String, Object> byName(String yaml) {
        Map<String, Object> objects = new TreeMap<>();
        for (Map<String, Object> object : Chart.documents(yaml)) {
            Map<?, ?> metadata = (Map<?, ?>) object.get("metadata");
            without(metadata, "labels", List.of("helm.sh/chart", "app.kubernetes.io/managed-by"));
            without(metadata, "annotations", List.of("helm.sh/resource-policy"));
            // kustomize does not know that these kinds have no namespace, and the API server ignores the one that it sets
            if (object.get("kind").toString().startsWith("ValidatingAdmissionPolicy")) {
                metadata.remove("namespace");
            }
            object.computeIfPresent("rules", (key, rules) -> permissions((List<?>) rules));
            String namespace = metadata.get("namespace") instanceof String said ? said : "";
            if (objects.put(object.get("kind") + " " + namespace + "/" + metadata.get("name"), plain(object)) != null) {
                throw new IllegalStateException("twice: " + metadata);
            }
        }
        return objects;
    }

    /** Each verb becomes a rule of its own, because a component adds a rule where the chart adds verbs to one. */
    private static Set<String> permissions(List<?> rules) {
        Set<String> permissions = new TreeSet<>();
        for (Object rule : rules) {
            Map<Object, Object> target = new TreeMap<>((Map<?, ?>) rule);
            ((List<?>) target.remove("verbs")).forEach(verb -> permissions.add(verb + " " + target));
        }
        return permissions;
    }

    /**
     * kustomize writes 65535 for 65535.0, and moves an environment variable that it patches to the front. A component that is
     * applied twice repeats a rule of the NetworkPolicy, which admits nothing more.
     */
    private static Object plain(Object value) {
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> plain = new TreeMap<>();
            map.forEach((name, inner) -> plain.put(name, plain(inner)));
            plain.computeIfPresent("env", (name, variables) -> Set.copyOf((List<?>) variables));
            plain.computeIfPresent("ingress", (name, rules) -> Set.copyOf((List<?>) rules));
            return plain;
        }
        return value instanceof List<?> list ? list.stream().map(KustomizeIT::plain).toList() : value instanceof Number number ? number.doubleValue() : value;
    }

    private static void without(Map<?, ?> metadata, String map, List<String> keys) {
        if (metadata.get(map) instanceof Map<?, ?> present) {
            present.keySet().removeAll(keys);
            if (present.isEmpty()) {
                metadata.remove(map);
            }
        }
    }
}
