package dev.redismaintenance.tools.image;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Removes from a CycloneDX SBOM the libraries that are not shipped.
 *
 * <p>Maven lists every dependency, but Quarkus does not package those in {@code quarkus.class-loading.removed-artifacts}.
 * A scanner that reads the SBOM would report the vulnerabilities of these libraries.
 */
public final class SbomFilter {
    private static final ObjectMapper JSON = new ObjectMapper();

    private SbomFilter() {}

    /** Takes the SBOM, which is changed in place, and the directory in which Quarkus has packaged the libraries. */
    public static void main(String[] args) throws IOException {
        Path file = Path.of(args[0]);
        JsonNode sbom = JSON.readTree(file.toFile());
        keepShipped(sbom, fileNames(Path.of(args[1])));
        JSON.writerWithDefaultPrettyPrinter().writeValue(file.toFile(), sbom);
    }

    private static List<String> fileNames(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }

    private static void keepShipped(JsonNode sbom, List<String> jars) {
        ArrayNode components = sbom.withArrayProperty("components");
        Set<JsonNode> absent = components
                .valueStream()
                .filter(component -> jars.stream().noneMatch(jar -> isJarOf(component, jar)))
                .map(component -> component.path("bom-ref"))
                .collect(Collectors.toSet());
        components.removeIf(component -> absent.contains(component.path("bom-ref")));
        ArrayNode dependencies = sbom.withArrayProperty("dependencies");
        dependencies.removeIf(dependency -> absent.contains(dependency.path("ref")));
        dependencies.forEach(
                dependency -> dependency.withArrayProperty("dependsOn").removeIf(absent::contains));
    }

    /** Quarkus names a jar {@code GROUP.NAME-VERSION.jar}, with a classifier before the extension if there is one. */
    private static boolean isJarOf(JsonNode component, String jar) {
        return jar.startsWith(component.path("group").asText() + "."
                + component.path("name").asText() + "-"
                + component.path("version").asText());
    }
}
