package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.WantedSnapshot;
import dev.redismaintenance.server.Endpoint;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What one reconciliation has read about a pod and its cluster.
 *
 * @param pods      those that were read, by name
 * @param endpoints the address of each node that has a pod
 * @param others    the placements in the snapshots of other pods, including leftover snapshots
 * @param going     those of {@code others} whose maintenances are in progress
 * @param guests    the slots that those maintenances move away, with their source
 * @param live      the snapshot of the pod, even if this request has not been admitted to it
 * @param wanted    the snapshot that {@code takeSnapshot} requests
 * @param copies    the progress of the replicas' synchronisation
 * @param blocked   why nothing can be decided: the snapshot or the connection settings are unusable
 * @param cluster   the cluster that was found
 */
public record Observation(
        Situation situation,
        Map<String, PodFacts> pods,
        Map<NodeId, Endpoint> endpoints,
        List<Placement> others,
        List<Placement> going,
        List<Transfer> guests,
        Optional<LiveSnapshot> live,
        Optional<WantedSnapshot> wanted,
        Copies copies,
        Optional<Trouble> blocked,
        ClusterMemory cluster) {

    /** Returns the request with the present name of the pod, which may have been recreated under another name. */
    public Request request(NodeMaintenance resource, Instant now) {
        Request asked = ProgressReader.request(resource, now);
        return situation.pod().map(p -> asked.ofPod(p.name())).orElse(asked);
    }

    Observation with(Situation other) {
        return new Observation(other, pods, endpoints, others, going, guests, live, wanted, copies, blocked, cluster);
    }

    /** Returns the servers that have no room for an atomic migration. */
    public Set<NodeId> onlyKeyByKey() {
        return situation.view().all().stream()
                .filter(m -> Room.onlyKeyByKey(m, situation.rights().keyLoss()))
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns the Secret and key of the password with which the pod's server was asked, in words. */
    public Optional<String> passwordSource() {
        return situation
                .node()
                .map(endpoints::get)
                .flatMap(server -> server.settings().source());
    }

    /** Returns the refusal for {@code blocked}, unless the request can do without the snapshot or the servers. */
    public Optional<Decision> hindrance(NodeMaintenance resource, Request request, boolean outOfPatience) {
        return blocked.filter(b -> !canEndDespite(request, b, outOfPatience) && !neverBegun(resource))
                .map(Trouble::refusal);
    }

    /** Returns whether the request was withdrawn before any change. Ending it needs no server. */
    private boolean neverBegun(NodeMaintenance resource) {
        return !Intent.wants(resource)
                && situation.recorded().isEmpty()
                && situation.mark().isEmpty()
                && !ProgressReader.hasBegun(resource);
    }

    /** With skipShardsRestore no snapshot is needed. Invalid connection settings block for a while, because settings are still reset. */
    private static boolean canEndDespite(Request request, Trouble blocked, boolean outOfPatience) {
        return request.skipShardsRestore() && (blocked.reason() != Reason.ConnectionSettingsInvalid || outOfPatience);
    }
}
