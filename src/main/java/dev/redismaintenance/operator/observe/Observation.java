package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Loan;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.operator.memory.ClusterMemory;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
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
 * What one reconciliation has read about a pod and its cluster. A snapshot is the record of roles, slots and settings
 * that a maintenance takes at its start. Its placement says which node had which role and slots.
 *
 * @param pods the pods that were read, by name
 * @param endpoints the address of each node that has a pod
 * @param others the placements in the snapshots of other pods, including leftover snapshots
 * @param going the placements in {@code others} whose maintenances are in progress
 * @param loans the spare nodes that the maintenances of other pods borrow
 * @param guests the slots that the maintenances of other pods move away, with the node that they come from
 * @param live the current snapshot of the pod, even if this request does not share that snapshot yet
 * @param wanted the snapshot that {@code takeSnapshot} requests
 * @param copies the progress of the replicas' synchronisation
 * @param blocked present if nothing can be decided because the snapshot or the connection settings are unusable
 * @param cluster what the operator remembers about this cluster from earlier reconciliations
 */
public record Observation(
        MaintenanceRequest asked,
        Situation situation,
        Map<String, PodFacts> pods,
        Map<NodeId, Endpoint> endpoints,
        List<Placement> others,
        List<Placement> going,
        List<Loan> loans,
        List<Transfer> guests,
        Optional<LiveSnapshot> live,
        Optional<WantedSnapshot> wanted,
        Copies copies,
        Optional<Trouble> blocked,
        ClusterMemory cluster) {

    /** Returns the request with the present name of the pod, which may have been recreated under another name. */
    public Request request(Instant now) {
        Request request = asked.toPlan(now);
        return situation.pod().map(p -> request.ofPod(p.name())).orElse(request);
    }

    Observation with(Situation other) {
        return new Observation(
                asked, other, pods, endpoints, others, going, loans, guests, live, wanted, copies, blocked, cluster);
    }

    /** Returns the servers that lack the free memory for an atomic slot migration, and must migrate key by key. */
    public Set<NodeId> onlyKeyByKey() {
        return situation.view().all().stream()
                .filter(m -> Room.onlyKeyByKey(m, situation.rights().keyLoss()))
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns those of the servers whose count must look at every key, because their slots may move key by key. */
    public Set<NodeId> countedByKey(Set<NodeId> servers) {
        return servers.stream()
                .flatMap(id -> situation.view().member(id).stream())
                .filter(m -> Room.mayMoveKeyByKey(
                        situation.view(), m, situation.rights().keyLoss()))
                .map(Member::id)
                .collect(Collectors.toSet());
    }

    /** Returns a text for messages that names the Secret and key of the password used for the pod's server. */
    public Optional<String> passwordSource() {
        return situation
                .node()
                .map(endpoints::get)
                .flatMap(server -> server.settings().source());
    }

    /**
     * Returns a refusal if the connection settings or the recorded roles are unusable. Returns empty if the maintenance
     * is ending and does not need them.
     */
    public Optional<Decision> hindrance(boolean outOfPatience) {
        return blocked.filter(b -> !canEndDespite(b, outOfPatience) && !neverBegun())
                .map(Trouble::refusal);
    }

    /** Returns whether the request was withdrawn before any change. Ending it needs no server. */
    private boolean neverBegun() {
        return !asked.wants()
                && situation.recorded().isEmpty()
                && situation.mark().isEmpty()
                && asked.snapshot().isEmpty();
    }

    /**
     * Returns whether the maintenance can end despite the problem. With skipShardsRestore, the operator restores no
     * roles, so it does not need their record. It still tries to reset the server's settings. Invalid connection
     * settings therefore block the end until the wait has timed out ({@code outOfPatience}).
     */
    private boolean canEndDespite(Trouble blocked, boolean outOfPatience) {
        return asked.spec().isSkipShardsRestore()
                && (blocked.reason() != Reason.ConnectionSettingsInvalid || outOfPatience);
    }
}
