package dev.redismaintenance.operator.observe;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.operator.resource.Reported;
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

/**
 * One look at everything.
 *
 * @param endpoints where each node that has a pod can be talked to
 * @param others    what the snapshots of other pods recorded, leftovers among them
 * @param going     those of them whose maintenances are going on beside this one
 * @param guests    slots that those have told to go, with where they come from
 * @param wanted    a snapshot that is to be made ahead
 * @param copies    how far replicas are with what they receive
 * @param blocked   why nothing can be decided at all: unusable snapshot or connection settings
 */
public record Observation(
        Situation situation,
        Map<NodeId, Endpoint> endpoints,
        List<Placement> others,
        List<Placement> going,
        List<Transfer> guests,
        Optional<WantedSnapshot> wanted,
        Copies copies,
        Optional<Trouble> blocked) {

    /** What is asked for, of the pod as it is called now. */
    public Request request(NodeMaintenance resource, Instant now) {
        Request asked = Reported.request(resource, now);
        return situation.pod().map(p -> asked.ofPod(p.name())).orElse(asked);
    }

    /** What keeps anything from being done for the resource, where it needs what could not be had. */
    public Optional<Decision> hindrance(NodeMaintenance resource, Request request, boolean outOfPatience) {
        return blocked.filter(b -> !escapes(request, b, outOfPatience) && !neverBegun(resource))
                .map(Trouble::refusal);
    }

    /** A request that is withdrawn before anything was done for it needs no server to be asked. */
    private boolean neverBegun(NodeMaintenance resource) {
        return !Intent.wants(resource)
                && situation.recorded().isEmpty()
                && situation.mark().isEmpty()
                && !Reported.notedBegun(resource);
    }

    /**
     * Whoever does not want anything restored does not need what restoring would need; the servers are asked for a while to take their
     * settings back.
     */
    private static boolean escapes(Request request, Trouble blocked, boolean outOfPatience) {
        return request.skipShardsRestore() && (blocked.reason() != Reason.ConnectionSettingsInvalid || outOfPatience);
    }
}
