package dev.redismaintenance.api;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import dev.redismaintenance.gate.GateName;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.crdv2.generator.CRDPostProcessor;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceColumnDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinitionVersion;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** What has to be said in the schema that no annotation of the generator can say? */
final class CrdFinish implements CRDPostProcessor {
    private final Class<?> kind;

    CrdFinish(Class<?> kind) {
        this.kind = kind;
    }

    @Override
    public HasMetadata process(HasMetadata crd, String crdVersion) {
        CustomResourceDefinitionVersion version = ((CustomResourceDefinition) crd).getSpec().getVersions().get(0);
        columnsAsDeclared(version);
        withoutDefaultPriority(version);
        JSONSchemaProps schema = version.getSchema().getOpenAPIV3Schema();
        if (kind == ProtectedCluster.class) {
            protectedCluster(schema);
            return crd;
        }
        schema.setDescription(NodeMaintenance.DESCRIPTION);
        Map<String, JSONSchemaProps> spec = schema.getProperties().get("spec").getProperties();
        gateNames(spec.get("overrideGates"));
        Map<String, JSONSchemaProps> status = schema.getProperties().get("status").getProperties();
        mapBy("type", status.get("conditions"));
        mapBy("name", status.get("gates"));
        mapBy("podName", status.get("nodes"));
        status.get("conditions").getItems().getSchema().getProperties().get("lastTransitionTime").setFormat("date-time");
        status.get("snapshot").getProperties().get("takenAt").setFormat("date-time");
        status.get("since").setFormat("date-time");
        return crd;
    }

    private static void protectedCluster(JSONSchemaProps schema) {
        schema.setDescription(ProtectedCluster.DESCRIPTION);
        schema.getProperties().remove("spec");
        Map<String, JSONSchemaProps> status = schema.getProperties().get("status").getProperties();
        mapBy("type", status.get("conditions"));
        status.get("conditions").getItems().getSchema().getProperties().get("lastTransitionTime").setFormat("date-time");
        status.get("checkedAt").setFormat("date-time");
    }

    /** The generator sorts them by path, which would print the age first. */
    private void columnsAsDeclared(CustomResourceDefinitionVersion version) {
        List<String> columns = Arrays.stream(kind.getAnnotationsByType(AdditionalPrinterColumn.class)).map(AdditionalPrinterColumn::name)
                .toList();
        version.getAdditionalPrinterColumns()
                .sort(Comparator.comparingInt((CustomResourceColumnDefinition column) -> columns.indexOf(column.getName())));
    }

    /** The API server drops a priority of 0, and Argo CD would report that as a difference for good. */
    private static void withoutDefaultPriority(CustomResourceDefinitionVersion version) {
        version.getAdditionalPrinterColumns().stream().filter(column -> column.getPriority() == 0)
                .forEach(column -> column.setPriority(null));
    }

    /** Several writers may own single items, and order does not count. */
    private static void mapBy(String key, JSONSchemaProps list) {
        list.setXKubernetesListType("map");
        list.setXKubernetesListMapKeys(List.of(key));
    }

    /** A gate that does not exist cannot be overridden: a misspelt name is refused and not ignored. */
    private static void gateNames(JSONSchemaProps list) {
        list.setXKubernetesListType("set");
        list.getItems().getSchema().setEnum(Arrays.stream(GateName.values())
                .map(gate -> (JsonNode) TextNode.valueOf(gate.name()))
                .toList());
    }
}
