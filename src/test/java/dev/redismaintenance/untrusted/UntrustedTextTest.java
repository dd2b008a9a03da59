package dev.redismaintenance.untrusted;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.operator.resource.PodFindingsAnnotation;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

public class UntrustedTextTest {
    public static Stream<Named<String>> excessiveTexts() {
        String aliases = IntStream.rangeClosed(1, 16)
                .mapToObj(i -> "a" + i + ": &a" + i + " [" + ("*a" + (i - 1) + ",").repeat(3) + "]\n")
                .collect(Collectors.joining("", "a0: &a0 [x, x, x]\n", ""));
        return Stream.of(
                Named.of("aliases of aliases", aliases),
                Named.of("an alias of itself", "a: &a [*a]"),
                Named.of("deep lists in YAML", "a: " + "[".repeat(100_000)),
                Named.of("deep blocks in YAML", "- ".repeat(100_000) + "x"),
                Named.of("deep objects in JSON", "{\"a\":".repeat(40_000)),
                Named.of("many empty objects", "[" + "{},".repeat(110_000) + "{}]"));
    }

    @ParameterizedTest
    @MethodSource("excessiveTexts")
    void an_excessive_text_is_refused(String text) {
        assertThrows(IllegalArgumentException.class, () -> UntrustedText.json(text, Object.class));
        assertThrows(IllegalArgumentException.class, () -> UntrustedText.yaml(text));
    }

    @ParameterizedTest
    @MethodSource("excessiveTexts")
    void an_excessive_text_holds_no_findings(String text) {
        NodeMaintenance resource = new NodeMaintenance();
        resource.getMetadata().setAnnotations(Map.of(PodFindingsAnnotation.ANNOTATION, text));
        assertEquals(List.of(), PodFindingsAnnotation.stored(resource));
    }

    @Test
    void an_alias_is_named_with_its_line() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> UntrustedText.yaml("a: &x 1\nb: *x"));
        assertTrue(
                e.getMessage().startsWith("it has an alias") && e.getMessage().contains("line: 2"), e.getMessage());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "# nothing", "---\n"})
    void an_empty_document_is_null(String text) {
        assertNull(UntrustedText.yaml(text));
    }

    @Test
    void yes_and_no_stay_words() {
        assertEquals(Map.of("a", "yes", "b", "no", "c", true), UntrustedText.yaml("{a: yes, b: no, c: true}"));
    }

    @Test
    void the_snapshots_of_released_versions_are_read_as_the_kubernetes_client_reads_them() throws IOException {
        List<JsonNode> snapshots = new ArrayList<>();
        try (Stream<Path> files = Files.list(Path.of("src/test/resources/released"))) {
            for (Path file : files.filter(path -> path.getFileName().toString().contains("snapshot"))
                    .toList()) {
                snapshots.addAll(new YAMLMapper().readTree(file.toFile()).findValues("snapshot.yaml"));
            }
        }
        assertFalse(snapshots.isEmpty());
        for (JsonNode snapshot : snapshots) {
            assertEquals(
                    Serialization.unmarshal(snapshot.asText(), Object.class), UntrustedText.yaml(snapshot.asText()));
        }
    }
}
