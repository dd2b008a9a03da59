package dev.redismaintenance.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Checks that fields added after the first release have no default in the CRD. The API server writes defaults into
 * every object, and an older operator fails on a field that it does not know.
 */
class CrdDefaultsTest {
    /** The fields that the CRD had in the first release (commit 6dd4899). */
    private static final Set<String> FIRST = Set.of(
            "podName",
            "nodeName",
            "mode",
            "overwriteSnapshot",
            "demoteNode",
            "evictHaReplica",
            "snapshotName",
            "takeSnapshot",
            "skipShardsRestore",
            "dryRun",
            "maxConcurrentMoves",
            "overrideGates",
            "reason",
            "connection");

    @Test
    void a_field_that_the_first_release_does_not_know_has_no_default() throws IOException {
        CustomResourceDefinition crd = Serialization.unmarshal(
                Files.readString(Path.of("crds/nodemaintenances.redis-maintenance.dev-v1.yml")),
                CustomResourceDefinition.class);
        var fields = crd.getSpec()
                .getVersions()
                .get(0)
                .getSchema()
                .getOpenAPIV3Schema()
                .getProperties()
                .get("spec")
                .getProperties();
        assertEquals(
                List.of(),
                fields.entrySet().stream()
                        .filter(f -> !FIRST.contains(f.getKey()) && f.getValue().getDefault() != null)
                        .map(f -> f.getKey())
                        .toList());
    }
}
