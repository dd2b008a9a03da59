package dev.redismaintenance.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** One Redis node of a {@link ClusterStatus}. A String component is null if the status lacks that field. */
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record MemberStatus(
        @JsonPropertyDescription("Node ID in the cluster.") String nodeId,

        @JsonPropertyDescription("Pod of the node. Absent if no pod is known to run it.")
        String podName,

        @JsonPropertyDescription("UID of that pod. Another UID means that the pod was recreated since.")
        String podUid,

        @JsonPropertyDescription("The address by which the other nodes know it.")
        String host,

        @JsonPropertyDescription("primary or replica.") NodeRole role,

        @JsonPropertyDescription("Node ID of the primary that a replica follows.")
        String primaryId,

        @JsonPropertyDescription("The slots that it owns, for example 0-5460,5470. Absent if it owns none.")
        String slots,

        @JsonPropertyDescription("Whether it answers, and no other node suspects that it has failed.")
        boolean up,

        @JsonPropertyDescription("Whether its pod is marked for maintenance.")
        boolean closed,

        @JsonPropertyDescription("Whether a maintenance of its pod is Ready.")
        boolean released) {}
