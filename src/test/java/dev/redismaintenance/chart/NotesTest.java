package dev.redismaintenance.chart;

import static dev.redismaintenance.chart.WebhookValuesTest.WEBHOOK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.marcnuri.helm.Helm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What Helm prints after an installation. */
class NotesTest {
    private static final String BUDGET = "drainBudgets: [{ name: cache, matchLabels: { app: cache } }]";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{} | true | port 8443 of the operator's pods",
                "{} | true | does not protect clusters in redis-maintenance and kube-system",
                "{} | true | kubectl delete validatingwebhookconfiguration " + WEBHOOK + " " + WEBHOOK + "-held",
                Chart.MANUAL + " | false | Set automatic.enabled=true and automatic.webhook.enabled=true",
                Chart.MANUAL + " | false | automatic.webhook.enabled=false and drainBudgets",
                "{" + Chart.MANUAL + ", " + BUDGET + "} | false | Set automatic.enabled=true.",
                "nodes: { list: false } | false | because nodes.list is false",
                "watchNamespaces: [redis-maintenance] | false | Install the operator in a namespace of its own",
                Chart.NO_WEBHOOK + " | false | Set automatic.webhook.enabled=true",
                Chart.NO_WEBHOOK + " | false | a closed budget, as drainBudgets does",
                "{" + Chart.NO_WEBHOOK + ", " + BUDGET
                        + "} | true | rolling updates need automatic.webhook.enabled=true"
            })
    void they_name_the_missing_values_or_the_command_that_shows_the_protection(
            String values, boolean protects, String advice) throws IOException {
        String notes = notes(values);

        assertEquals(!protects, notes.contains("This installation protects no cluster"), notes);
        assertEquals(protects, notes.contains("kubectl get protectedclusters -A"), notes);
        assertTrue(notes.contains(advice), notes);
    }

    @Test
    void they_name_the_port_of_the_workers_with_the_host_network() throws IOException {
        String notes = notes(WebhookValuesTest.enabled("") + "hostNetwork: true\nports: { webhook: 18443 }");

        assertTrue(notes.contains("port 18443 of the operator's workers"), notes);
    }

    /** {@code helm template} leaves the notes out, so a copy of the chart puts them into a document. */
    private String notes(String values) throws IOException {
        Path chart = directory.resolve("chart");
        try (Stream<Path> files = Files.walk(Chart.DIRECTORY)) {
            for (Path file : files.toList()) {
                Files.copy(file, chart.resolve(Chart.DIRECTORY.relativize(file)));
            }
        }
        Files.writeString(
                chart.resolve("templates/notes.yaml"),
                "notes: {{ include (print .Template.BasePath \"/NOTES.txt\") . | toJson }}");
        String rendered = new Helm(chart)
                .template()
                .withName(Chart.NAME)
                .withNamespace(WebhookValuesTest.HOME)
                .withKubeVersion(Chart.KUBERNETES)
                .withValuesFile(Chart.IMAGE)
                .withValuesFile(Files.writeString(directory.resolve("values.yaml"), values))
                .call();
        return Chart.documents(rendered).stream()
                .filter(document -> document.containsKey("notes"))
                .map(document -> document.get("notes").toString())
                .findFirst()
                .orElseThrow();
    }
}
