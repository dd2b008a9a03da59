package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.GossipState;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;

/**
 * One node of the cluster, as all that were asked agree.
 *
 * @param primary  the node it replicates; empty for a primary
 * @param failing  some reachable node holds it for failed or suspects it
 * @param inSync   a primary: always; a replica: the stream from its primary flows, its initial copy is over and it lags by
 *                 no more than {@link InSync} allows
 * @param isolated it answers but knows no other node (it was reset, or lost its memory)
 * @param problem  why it could not be asked, when it could not
 */
public record Member(NodeId id, Address address, Role role, Optional<NodeId> primary, SlotRanges slots, long configEpoch,
                     boolean failing, boolean inSync, boolean isolated, Optional<PodFacts> pod,
                     Optional<NodeReport> report, Optional<String> problem) implements GossipState {

    public boolean reachable() {
        return report.isPresent();
    }

    /** Only primaries that own slots elect. */
    public boolean voter() {
        return role == Role.PRIMARY && !slots.isEmpty();
    }

    /** A primary without slots: a spare, one whose slots have moved, or one that has failed and was replaced. */
    public boolean emptyPrimary() {
        return role == Role.PRIMARY && slots.isEmpty();
    }

    /** A voter whose vote would arrive: it answers, sees the cluster in order, and nobody holds it for failed. */
    public boolean goodVoter() {
        return voter() && !failing && report.filter(NodeReport::stateOk).isPresent();
    }

    /** A copy of its shard that stays. The server of a terminating pod still answers, for as long as a preStop hook runs. */
    public boolean goodCopy() {
        return reachable() && !failing && inSync && pod.filter(PodFacts::terminating).isEmpty();
    }

    public boolean replicaOf(NodeId other) {
        return role == Role.REPLICA && primary.filter(other::equals).isPresent();
    }

    /**
     * Something may be moved onto it: it answers, nobody suspects it, its pod is in order, and it is neither closed nor released. A cordon
     * keeps new pods away, not data.
     */
    public boolean available() {
        return reachable() && !failing && !isolated
                && pod.filter(p -> p.ready() && !p.terminating() && !p.closed() && !p.leave().unneeded()).isPresent();
    }

    /** Returns the line about another node in this server's {@code CLUSTER NODES}. */
    public Optional<NodeRow> row(NodeId other) {
        return report.flatMap(r -> r.row(other));
    }

    /** Returns "does not answer" for a message, with the cause if it is known. */
    public String noAnswer() {
        return "does not answer" + problem.map(p -> " (" + p + ")").orElse("");
    }

    /** By what it shows that it cannot write to its disk. */
    public Optional<String> diskTrouble() {
        return report.flatMap(r -> r.persistence().trouble());
    }

    /**
     * Returns whether a write to its disk has failed, also if it still accepts writes. It ends at the next change of the cluster if it
     * cannot save its nodes.conf then ({@code clusterSaveConfigOrDie}), and a pod that returns with a new address is such a change.
     */
    public boolean mayEndAtChange() {
        return report.map(NodeReport::persistence).filter(p -> p.trouble().isPresent() || p.lastSaveFailed()).isPresent();
    }

    /** Returns whether it refuses writes because of a failed background save, which need not be the fault of its disk. */
    public boolean saveFailed() {
        return report.filter(r -> r.persistence().saveFailed()).isPresent();
    }

    /** Returns why it refuses writes, or would as a primary, as a clause that follows its name. */
    public Optional<String> writeFailure() {
        return diskTrouble().map(shown -> (saveFailed() ? "failed its last background save" : "cannot write to the disk of pod " + name())
                + " (" + shown + ")");
    }

    /** Returns the next step after a {@link #writeFailure}, as a clause that follows a colon. */
    public String writeRepair() {
        return saveFailed() ? "check its log for a lack of disk space or memory, repair that, and run BGSAVE on it" : "free space there";
    }

    public Optional<ServerProfile> profile() {
        return report.map(NodeReport::profile);
    }

    public ServerProfile.Credentials credentials() {
        return profile().map(ServerProfile::credentials).orElse(ServerProfile.Credentials.UNKNOWN);
    }

    public Optional<String> setting(String name) {
        return report.flatMap(r -> r.setting(name));
    }

    /** Returns how many good replicas it needs to accept writes. */
    public int minReplicasToWrite() {
        return setting(Setting.MIN_REPLICAS_TO_WRITE).map(Integer::parseInt).orElse(0);
    }

    /** A replica whose initial copy is over and whose link is up, however far it lags. */
    public boolean receivesStream() {
        return role == Role.REPLICA && report.filter(r -> !r.loading())
                .map(NodeReport::replication).filter(r -> r.linkUp() && !r.syncing()).isPresent();
    }

    /** Returns whether this replica may be loading a full copy. A server that does not answer could also be loading its own files. */
    public boolean loadsCopy() {
        return role == Role.REPLICA && report.map(r -> r.loading() && r.replication().syncing())
                .orElseGet(() -> problem.filter(why -> why.contains(Probe.LOADING)).isPresent());
    }

    /** Returns whether this replica neither receives its primary's stream nor a full copy. */
    public boolean cutOffFromPrimary() {
        return role == Role.REPLICA && report.map(NodeReport::replication).filter(r -> !r.linkUp() && !r.syncing()).isPresent();
    }

    /** The Kubernetes Node that its pod is on. */
    public Optional<String> machine() {
        return pod.flatMap(PodFacts::kubernetesNode);
    }

    public Position position() {
        return new Position(id, pod.map(PodFacts::name).orElse(""), machine(), address, role, primary, slots, configEpoch);
    }

    public boolean onMachineOf(Member other) {
        return machine().isPresent() && machine().equals(other.machine());
    }

    /** How a person calls it: its pod, or the start of its id and its address. */
    public String name() {
        return pod.map(PodFacts::name).orElseGet(() -> "node " + id.brief() + " at " + address);
    }

    Member with(PodFacts newPod) {
        return new Member(id, address, role, primary, slots, configEpoch, failing, inSync, isolated, Optional.of(newPod), report, problem);
    }

    Member with(NodeReport newReport) {
        return new Member(id, address, role, primary, slots, configEpoch, failing, inSync, isolated, pod, Optional.of(newReport), problem);
    }

    Member inSyncAnd(boolean nowIsolated) {
        return new Member(id, address, role, primary, slots, configEpoch, failing, true, nowIsolated, pod, report, problem);
    }

    Member as(Role newRole, Optional<NodeId> newPrimary, SlotRanges newSlots) {
        return new Member(id, address, newRole, newPrimary, newSlots, configEpoch, failing, inSync, isolated, pod, report, problem);
    }
}
