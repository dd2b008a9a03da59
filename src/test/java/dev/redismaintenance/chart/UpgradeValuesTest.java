package dev.redismaintenance.chart;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.marcnuri.helm.Helm;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code --reuse-values}, Helm renders the chart with the values of the installed release in place of its own values.yaml. */
class UpgradeValuesTest {
    private static Path released(String commit) {
        return Path.of("src/test/resources/released", commit + "-values.yaml");
    }

    @Test
    void every_value_that_the_first_release_did_not_have_is_among_the_added_values_with_its_default()
            throws IOException {
        Map<String, Object> first =
                Chart.documents(Files.readString(released("6dd4899"))).get(0);

        assertEquals(added(first, Chart.read("values.yaml")), Chart.read("files/added-values.yaml"));
    }

    private static Map<Object, Object> added(Map<?, ?> before, Map<?, ?> now) {
        Map<Object, Object> added = new TreeMap<>();
        now.forEach((key, value) -> {
            if (!before.containsKey(key)) {
                added.put(key, value);
            } else if (value instanceof Map<?, ?> inner && before.get(key) instanceof Map<?, ?> old) {
                Optional.of(added(old, inner)).filter(more -> !more.isEmpty()).ifPresent(more -> added.put(key, more));
            }
        });
        return added;
    }

    @Test
    void every_template_begins_with_the_added_values() throws IOException {
        try (Stream<Path> files = Files.list(Chart.DIRECTORY.resolve("templates"))) {
            for (Path file : files.filter(f -> !f.toString().endsWith(".tpl")).toList()) {
                assertEquals(
                        "{{- include \"rmo.defaults\" . -}}",
                        Files.readAllLines(file).get(0),
                        file.toString());
            }
        }
    }

    /**
     * An upgrade with the values.yaml of an old release must render the same objects as a new installation. The test
     * sets {@code resources} and {@code healRestartedClusters} explicitly, because these defaults have changed since.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "6dd4899 | ''",
                "498532b | automatic: { enabled: false }",
                "6dd4899 | automatic: { enabled: true, cordonSeconds: 0 }",
                "6dd4899 | automatic: { enabled: true, webhook: { enabled: true } }",
                "498532b | automatic: { enabled: true, webhook: { enabled: true, certManager: { enabled: true } } }",
                "6dd4899 | operator: { deleteAfterRefusedEviction: false, healRestartedClusters: true }",
                "6dd4899 | createdObjects: { labels: { team: caches } }"
            })
    void the_values_of_a_release_give_the_objects_of_a_new_installation(
            String commit, String more, @TempDir Path directory) throws IOException {
        String values = "resources: { requests: { cpu: 50m, memory: 192Mi }, limits: { memory: 256Mi } }\n"
                + (more.startsWith("operator") ? "" : "operator: { healRestartedClusters: false }\n") + more;
        Path chart = directory.resolve("chart");
        try (Stream<Path> files = Files.walk(Chart.DIRECTORY)) {
            for (Path file : files.toList()) {
                Files.copy(file, chart.resolve(Chart.DIRECTORY.relativize(file)));
            }
        }
        Files.copy(released(commit), chart.resolve("values.yaml"), StandardCopyOption.REPLACE_EXISTING);

        String rendered = new Helm(chart)
                .template()
                .withName(Chart.NAME)
                .withNamespace("cache")
                .withKubeVersion(Chart.KUBERNETES)
                .withValuesFile(Files.writeString(directory.resolve("more.yaml"), values))
                .call();

        assertEquals(Chart.documents(Chart.render(Chart.NAME, "cache", values)), Chart.documents(rendered));
    }

    /** YAML reads an empty key as null, and Helm keeps that null in an upgrade. So a value that may be left empty has to accept null. */
    @Test
    void the_schema_accepts_null_for_every_value_whose_default_is_empty() {
        Map<String, Object> schema = Chart.read("values.schema.json");
        List<String> refused = new ArrayList<>();

        findRefusedNulls("", Chart.read("values.yaml"), schema, (Map<?, ?>) schema.get("definitions"), refused);

        // watchNamespaces is the one exception: a null that was left by mistake could grant access to all namespaces.
        // No release has accepted null there, so no upgrade breaks.
        assertEquals(List.of("watchNamespaces"), refused);
    }

    private static void findRefusedNulls(
            String path, Map<?, ?> values, Map<?, ?> schema, Map<?, ?> definitions, List<String> refused) {
        Map<?, ?> properties = schema.get("properties") instanceof Map<?, ?> map ? map : Map.of();
        properties.forEach((key, property) -> {
            Map<?, ?> rule = (Map<?, ?>) property;
            if (rule.get("$ref") instanceof String reference) {
                rule = (Map<?, ?>) definitions.get(reference.replace("#/definitions/", ""));
            }
            Object value = values.get(key);
            if (value != null && List.of("", List.of(), Map.of()).contains(value)) {
                if (!(rule.get("type") instanceof List<?> types && types.contains("null"))) {
                    refused.add(path + key);
                }
            } else if (value instanceof Map<?, ?> inner) {
                findRefusedNulls(path + key + ".", inner, rule, definitions, refused);
            }
        });
    }

    @Test
    void null_still_removes_a_default_of_the_first_release() {
        var pod = Chart.only(
                        Deployment.class,
                        Chart.objects("cache", "{podSecurityContext: {runAsUser: null}, resources: null}"))
                .orElseThrow()
                .getSpec()
                .getTemplate()
                .getSpec();

        assertNull(pod.getSecurityContext().getRunAsUser());
        assertNull(pod.getContainers().get(0).getResources());
    }
}
