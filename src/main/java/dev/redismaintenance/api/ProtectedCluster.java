package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.crd.generator.annotation.AdditionalPrinterColumn;
import io.fabric8.kubernetes.api.model.Namespaced;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.model.annotation.Group;
import io.fabric8.kubernetes.model.annotation.Plural;
import io.fabric8.kubernetes.model.annotation.ShortNames;
import io.fabric8.kubernetes.model.annotation.Version;

/** The operator's report about one cluster that has opted in to automatic maintenance. It has no spec, and only the operator writes it. */
@Group(NodeMaintenance.GROUP)
@Version("v1alpha1")
@Plural("protectedclusters")
@ShortNames("rpcl")
@AdditionalPrinterColumn(name = "Shards", jsonPath = ".status.shards", type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(name = "Pods", jsonPath = ".status.pods", type = AdditionalPrinterColumn.Type.INTEGER)
@AdditionalPrinterColumn(
        name = "Protected",
        jsonPath = ".status.conditions[?(@.type==\"Protected\")].status",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Drainable",
        jsonPath = ".status.conditions[?(@.type==\"Drainable\")].status",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Resilient",
        jsonPath = ".status.conditions[?(@.type==\"Resilient\")].status",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Serving",
        jsonPath = ".status.conditions[?(@.type==\"Serving\")].status",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(name = "Reason", jsonPath = ".status.reason", type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(
        name = "Stalled",
        jsonPath = ".status.stalled.reason",
        type = AdditionalPrinterColumn.Type.STRING)
@AdditionalPrinterColumn(name = "Checked", jsonPath = ".status.checkedAt", type = AdditionalPrinterColumn.Type.DATE)
public class ProtectedCluster extends CustomResource<Void, ProtectedClusterStatus> implements Namespaced {
    static final String DESCRIPTION =
            "Says whether a cluster with the annotation redis-maintenance.dev/automatic serves and is protected, "
                    + "whether its workers could be drained now, and which failures it survives. "
                    + "The operator creates, updates and deletes it.";

    @Override
    @JsonPropertyDescription("What the last check has observed.")
    public ProtectedClusterStatus getStatus() {
        return super.getStatus();
    }

    /** Returns null, so that a new resource is not sent to the API server with an empty status. */
    @Override
    protected ProtectedClusterStatus initStatus() {
        return null;
    }
}
