package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;

/** The whole cluster, as {@code reportCluster} asks for it. */
public record ClusterStatus(
        @JsonPropertyDescription("Whether every slot has a primary that answers, and all nodes agree on the owners.")
        boolean healthy,

        @JsonPropertyDescription("The nodes of the cluster.")
        List<MemberStatus> members) {

    public ClusterStatus {
        members = members == null ? List.of() : List.copyOf(members);
    }
}
