package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.plan.MaintenanceScope;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.SlotWork;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Creates the operator's value objects for tests, with defaults for the fields that most tests do not need. */
public final class Values {
    private Values() {}

    public static SlotWork.Order order(
            Transfer transfer,
            Endpoint source,
            Endpoint target,
            List<Endpoint> witnesses,
            Optional<Inventory> inventory) {
        return new SlotWork.Order(transfer, source, target, witnesses, inventory, KeyLoss.NONE, true);
    }

    public static Request request(
            String name,
            String uid,
            String podName,
            String reason,
            String now,
            boolean overwriteSnapshot,
            Optional<Boolean> demoteNode,
            boolean evictHaReplica,
            boolean skipShardsRestore) {
        return new Request(
                name,
                uid,
                podName,
                reason,
                now,
                now,
                overwriteSnapshot,
                demoteNode,
                evictHaReplica,
                skipShardsRestore,
                MaintenanceScope.MACHINE,
                Request.Relief.ALWAYS,
                Optional.empty());
    }

    /** Returns the same report from another version of the server. */
    public static NodeReport withVersion(NodeReport r, String version) {
        return new NodeReport(
                r.flavour(),
                version,
                r.runId(),
                r.stateOk(),
                r.currentEpoch(),
                r.keys(),
                r.loading(),
                r.replication(),
                r.memory(),
                r.settings(),
                r.rows(),
                r.way(),
                r.jobs(),
                r.persistence(),
                r.profile());
    }

    public static NodeReport nodeReport(
            String flavour,
            String version,
            String runId,
            boolean stateOk,
            long currentEpoch,
            long keys,
            boolean loading,
            Replication replication,
            Memory memory,
            Map<String, String> settings,
            List<NodeRow> rows) {
        return new NodeReport(
                flavour,
                version,
                runId,
                stateOk,
                currentEpoch,
                keys,
                loading,
                replication,
                memory,
                settings,
                rows,
                MoveWay.KEY_BY_KEY,
                List.of());
    }

    public static NodeRow nodeRow(
            NodeId id,
            Address address,
            Set<String> flags,
            Optional<NodeId> primary,
            long configEpoch,
            boolean linkUp,
            SlotRanges slots,
            Set<String> openSlots) {
        return new NodeRow(
                id, address, flags, primary, configEpoch, linkUp, slots, openSlots, address.port() + NodeRow.BUS, "");
    }

    public static Memory memory(long dataset, long used, long limit) {
        return new Memory(dataset, used, limit, 0, 0);
    }

    public static PodFacts podFacts(
            String name,
            String uid,
            Optional<String> ip,
            Optional<String> kubernetesNode,
            Optional<String> zone,
            boolean nodeClosed,
            boolean running,
            boolean ready,
            boolean terminating,
            List<String> volumes,
            Optional<Mark> mark) {
        return new PodFacts(
                name,
                uid,
                ip,
                kubernetesNode,
                zone,
                nodeClosed,
                running,
                ready,
                terminating,
                volumes,
                mark,
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                Reach.UNKNOWN,
                Optional.empty());
    }

    /** Returns a healthy Redis node in a ready pod. The node is a replica if {@code primary} is given. */
    public static Member member(
            int number, String pod, Optional<String> worker, Reach reach, Optional<NodeId> primary, SlotRanges slots) {
        PodFacts facts = new PodFacts(
                pod,
                "",
                Optional.empty(),
                worker,
                Optional.empty(),
                false,
                true,
                true,
                false,
                List.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                reach,
                Optional.empty());
        Role role = primary.isPresent() ? Role.REPLICA : Role.PRIMARY;
        return new Member(
                new NodeId("%040x".formatted(number)),
                new Address("127.0.0.1", 6379),
                role,
                primary,
                slots,
                0,
                false,
                true,
                false,
                Optional.of(facts),
                Optional.empty(),
                Optional.empty());
    }

    public static Placement placement(
            NodeId node,
            String podName,
            String activation,
            String takenBy,
            String takenAt,
            String reason,
            String server,
            long currentEpoch,
            long dataBytes,
            List<String> volumes,
            Map<NodeId, Position> positions,
            Map<NodeId, Map<String, String>> settings) {
        return new Placement(
                node,
                podName,
                activation,
                takenBy,
                takenAt,
                reason,
                server,
                currentEpoch,
                dataBytes,
                volumes,
                positions,
                settings,
                false,
                Map.of());
    }
}
