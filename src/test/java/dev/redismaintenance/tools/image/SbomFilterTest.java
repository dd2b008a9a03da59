package dev.redismaintenance.tools.image;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SbomFilterTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void a_library_without_a_jar_leaves_the_components_and_the_graph_of_dependencies(@TempDir Path directory)
            throws IOException {
        Path libraries = Files.createDirectories(directory.resolve("lib/main"));
        Files.createFile(libraries.resolve("a.b.core-api-1.0.jar"));
        Files.createFile(libraries.resolve("a.b.native-2.0-linux.jar"));
        Path sbom = Files.writeString(directory.resolve("sbom.json"), """
                {"components": [
                  {"bom-ref": "api", "group": "a.b", "name": "core-api", "version": "1.0"},
                  {"bom-ref": "core", "group": "a.b", "name": "core", "version": "1.0"},
                  {"bom-ref": "native", "group": "a.b", "name": "native", "version": "2.0"}],
                 "dependencies": [
                  {"ref": "operator", "dependsOn": ["api", "core", "native"]},
                  {"ref": "core", "dependsOn": ["api"]}]}""");

        SbomFilter.main(new String[] {sbom.toString(), libraries.getParent().toString()});

        assertEquals(JSON.readTree("""
                {"components": [
                  {"bom-ref": "api", "group": "a.b", "name": "core-api", "version": "1.0"},
                  {"bom-ref": "native", "group": "a.b", "name": "native", "version": "2.0"}],
                 "dependencies": [{"ref": "operator", "dependsOn": ["api", "native"]}]}"""), JSON.readTree(sbom.toFile()));
    }
}
