package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** The state of the whole Redis cluster. A NodeMaintenance shows it if {@code spec.reportCluster} is set. */
public record ClusterStatus(
        @JsonPropertyDescription("Whether every slot has a primary that answers, and all nodes agree on the owners.")
        boolean healthy,

        @JsonPropertyDescription("The nodes of the cluster.")
        List<MemberStatus> members) {

    public ClusterStatus {
        members = members == null ? List.of() : List.copyOf(members);
    }
}
