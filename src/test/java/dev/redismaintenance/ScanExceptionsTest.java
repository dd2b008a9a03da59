package dev.redismaintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the list of findings that the vulnerability scanner Grype ignores. Grype itself requires no reason for an
 * entry, and an entry that names no vulnerability would hide all findings of its package.
 */
class ScanExceptionsTest {
    private static final String FILE = ".grype.yaml";

    @ParameterizedTest
    @ValueSource(strings = {"/vulnerability", "/package/name", "/package/version", "/reason"})
    void each_exception_names_a_finding_a_package_its_version_and_a_reason(String field) throws IOException {
        for (JsonNode exception : read(FILE).path("ignore")) {
            assertFalse(exception.at(field).asText().isBlank(), field + " is missing in " + exception);
        }
    }

    @Test
    void no_exception_for_quarkus_outlives_an_update_of_quarkus() throws IOException {
        for (JsonNode exception : read(FILE).path("ignore")) {
            if (exception.at("/package/name").asText().startsWith("quarkus-")) {
                assertEquals(
                        Library.quarkusBom().version(),
                        exception.at("/package/version").asText(),
                        "remove or renew " + exception);
            }
        }
    }

    /**
     * .grype.yaml ignores the vulnerability GHSA-qcxp-gm7m-4j5v only because the operator does not use these features.
     */
    @Test
    void the_operator_uses_neither_the_path_permissions_nor_the_static_files_of_quarkus() throws IOException {
        Path resources = Path.of("src/main/resources");
        assertFalse(
                Files.readString(resources.resolve("application.properties")).contains("quarkus.http.auth"));
        assertFalse(Files.exists(resources.resolve("META-INF/resources")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"release.yaml", "scan.yaml"})
    void every_scan_of_a_workflow_checks_the_exceptions_out_and_reads_them(String workflow) throws IOException {
        List<JsonNode> jobs = read(".github/workflows/" + workflow)
                .path("jobs")
                .valueStream()
                .filter(job -> steps(job, "anchore/scan-action").findAny().isPresent())
                .toList();
        assertFalse(jobs.isEmpty());
        for (JsonNode job : jobs) {
            assertTrue(steps(job, "actions/checkout").findAny().isPresent(), "no checkout in " + job);
            steps(job, "anchore/scan-action")
                    .forEach(scan -> assertEquals(FILE, scan.at("/with/config").asText()));
        }
    }

    private static Stream<JsonNode> steps(JsonNode job, String action) {
        return job.path("steps")
                .valueStream()
                .filter(step -> step.path("uses").asText().startsWith(action + "@"));
    }

    private static JsonNode read(String file) throws IOException {
        return new YAMLMapper().readTree(Files.readString(Path.of(file)));
    }
}
