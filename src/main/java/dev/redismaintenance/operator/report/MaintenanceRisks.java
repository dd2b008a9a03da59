package dev.redismaintenance.operator.report;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.MoveWay;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Placement;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the risks that a maintenance adds to a cluster, compared with the state before it began. For example, a primary
 * may now have no replica, so that its failure would lose data. This is a pure function.
 */
final class MaintenanceRisks {
    private static final int MOST_NAMES = 5;
    /**
     * The safety factor for predicting whether migrated slots will fit back into their node. The data grows during the
     * maintenance. The later check also measures it key by key, which gives more than {@code used_memory_dataset}.
     */
    private static final double GROWTH = 1.1;

    private final Situation s;
    private final Placement recorded;
    private final Map<NodeId, Position> before;
    private final Set<NodeId> down;

    private MaintenanceRisks(Situation situation, Placement recorded, Set<NodeId> down) {
        this.s = situation;
        this.recorded = recorded;
        this.down = down;
        this.before = recorded.withoutMaintenances();
    }

    /**
     * Returns one remark for each risk.
     *
     * @param machineDown whether all nodes on the worker of the pod in maintenance count as down
     */
    static Stream<ConditionSentence> of(Situation s, boolean machineDown) {
        return s.recorded()
                .map(r -> new MaintenanceRisks(s, r.placement(), machineDown ? goingDown(s) : Set.of()).all())
                .orElseGet(Stream::empty);
    }

    /** Returns the nodes on the workers in maintenance. The pod itself counts until it is a working copy on another worker. */
    private static Set<NodeId> goingDown(Situation s) {
        Set<NodeId> down = new HashSet<>(s.machineOfTarget());
        s.node().filter(own -> isCopyElsewhere(s)).ifPresent(down::remove);
        return down;
    }

    /** Returns whether the pod receives the writes of its primary on a worker that none of its maintenances names. */
    static boolean isCopyElsewhere(Situation s) {
        Optional<String> worker = s.target()
                .filter(node -> node.receivesStream()
                        && node.pod().filter(PodFacts::terminating).isEmpty())
                .flatMap(Member::machine);
        return worker.isPresent()
                && s.began().isPresent()
                && !worker.equals(s.began())
                && s.alsoHeldBy().stream().noneMatch(other -> other.machine().equals(worker));
    }

    private Stream<ConditionSentence> all() {
        return Stream.of(
                        fewerVoters().stream(),
                        primariesTogether(),
                        slotsOnOthers(),
                        fewerReplicas(),
                        onlyReplica().stream(),
                        noRoomToReturn().stream())
                .flatMap(risks -> risks);
    }

    private Optional<ConditionSentence> fewerVoters() {
        long were = votersBefore().count();
        long are = s.view().voters().count();
        if (s.transfers().isEmpty() || survives(are) >= survives(were)) {
            return Optional.empty();
        }
        String cost = survives(are) == 0
                ? "if one of them fails, no replica is promoted, so its slots are unavailable until it is back, and its keys are "
                        + "lost if it comes back empty"
                : "replicas are promoted after " + Plural.of(survives(are), "failure") + " at a time instead of "
                        + survives(were);
        return Optional.of(
                new ConditionSentence(Finding.FewerVoters, "Only " + are + " of " + were + " primaries vote: " + cost));
    }

    private Stream<ConditionSentence> primariesTogether() {
        long voters = s.view().voters().count();
        Map<String, Long> were = countEach(votersBefore().flatMap(p -> p.kubernetesNode().stream()));
        long survived = survives(votersBefore().count());
        // Warn of each worker whose failure would now leave too few primaries to elect a replica. Skip workers with a
        // single primary, because fewerVoters already warns if the cluster survives fewer failures of primaries.
        return countEach(s.view().voters().flatMap(m -> m.machine().stream())).entrySet().stream()
                .filter(on -> on.getValue() > 1
                        && on.getValue() > survives(voters)
                        && were.getOrDefault(on.getKey(), 0L) <= survived)
                .map(on -> new ConditionSentence(
                        Finding.PrimariesTogether,
                        "Worker " + on.getKey() + " has " + on.getValue() + " of " + voters
                                + " voting primaries: if it fails, no replica is promoted"));
    }

    /** Returns the primaries to which slots of the node have moved. */
    private List<Member> takers() {
        return s.ownersOfShard().stream()
                .filter(m -> !s.transfers().isEmpty() && !m.id().equals(recorded.node()))
                .toList();
    }

    private Optional<ConditionSentence> noRoomToReturn() {
        return s.target()
                .filter(node -> node.reachable() && !takers().isEmpty())
                .map(node -> Room.forReturn(s.view(), node, s.rights().keyLoss()))
                .filter(room -> recorded.dataBytes() * GROWTH > room)
                .map(room -> new ConditionSentence(
                        Finding.NoRoomToReturn,
                        "The return of the slots may be refused: they hold about " + Bytes.text(recorded.dataBytes())
                                + ", and "
                                + recorded.podName() + " has room for " + Bytes.text(room)
                                + "; raise its maxmemory or the memory limit of its container before the end"));
    }

    private Stream<ConditionSentence> slotsOnOthers() {
        List<Member> takers = takers();
        if (takers.isEmpty()) {
            return Stream.empty();
        }
        List<Member> alone = takers.stream().filter(m -> staying(m) == 0).toList();
        List<Member> ends = Stream.concat(s.target().stream(), takers.stream()).toList();
        List<Member> withoutAof =
                ends.stream().filter(MaintenanceRisks::hasNoAof).toList();
        List<String> sentences = new ArrayList<>();
        sentences.add("The slots of " + recorded.podName() + " are on " + names(takers)
                + ": a failure there affects these slots too, and can lose keys and writes that have just moved"
                + (alone.isEmpty() ? "" : "; no replica has a copy of those on " + names(alone)));
        if (!withoutAof.isEmpty()) {
            sentences.add("A primary without AOF (" + names(withoutAof)
                    + ") loses the keys that have moved to it if it restarts before it has saved them");
        }
        List<Member> limited = takers.stream().filter(this::sharesMaxmemory).toList();
        if (!limited.isEmpty()) {
            sentences.add("A primary that has these slots beside its own (" + names(limited)
                    + ") reaches its maxmemory sooner, and then evicts keys or refuses writes");
        }
        // A failover during a key-by-key migration does not heal by itself, because a node that imports a slot ignores
        // what other nodes say about the slot's owner (clusterUpdateSlotsConfigWith).
        if (ends.stream().anyMatch(this::movesKeyByKey)) {
            sentences.add(
                    "While slots move key by key, a failover at either end leaves slots unavailable until the operator has "
                            + "completed their move, or the failed node is back");
        }
        if (ends.stream().anyMatch(this::forgetsOpenSlots)) {
            sentences.add(
                    "A Redis replica that replaces the source does not know of the move: until the operator has completed it, "
                            + "keys that have just moved seem to be missing, and a write to one of them loses its value");
        }
        if (ends.stream().anyMatch(this::canHandOverOldData)) {
            sentences.add(
                    "While Redis moves slots atomically, a source that stalls and is replaced can still hand over its old data: "
                            + "the writes since that failover are lost, unless the operator is running");
        }
        return sentences.stream().map(sentence -> new ConditionSentence(Finding.SlotsOnOthers, sentence));
    }

    /**
     * Returns whether a failover of this node would forget that a slot is being migrated. Valkey replicates
     * {@code CLUSTER SETSLOT}, but Redis does not (measured, 7.0 and 8.0).
     */
    private boolean forgetsOpenSlots(Member end) {
        return end.report().filter(r -> r.flavour().equals("redis")).isPresent()
                && movesKeyByKey(end)
                && canFailOver(end);
    }

    private boolean movesKeyByKey(Member end) {
        return Room.mayMoveKeyByKey(s.view(), end, s.rights().keyLoss());
    }

    private boolean canHandOverOldData(Member end) {
        return end.report().filter(r -> r.way() == MoveWay.ATOMIC_FROM_TARGET).isPresent() && canFailOver(end);
    }

    /**
     * Returns whether the source or target of a slot migration has a replica, or had one before the maintenance. A node
     * may lose its replicas while it has no slots, and get them back with the slots.
     */
    private boolean canFailOver(Member end) {
        return replicasBefore(end.id()) + s.view().replicasOf(end.id()).size() > 0;
    }

    private boolean sharesMaxmemory(Member taker) {
        return taker.report().filter(r -> r.memory().limit() > 0).isPresent()
                && !taker.slots().minus(recorded.shardSlots(recorded.node())).isEmpty();
    }

    private static boolean hasNoAof(Member node) {
        return node.setting(Setting.APPEND_ONLY).filter("no"::equals).isPresent();
    }

    /**
     * Returns the risk of a shard that has a replica only during the maintenance. Without a replica, the shard waits
     * for its failed primary, and loses nothing that is in the AOF. With a replica, the shard fails over, which is
     * faster but can lose writes.
     */
    private Optional<ConditionSentence> onlyReplica() {
        return Optional.of(new ConditionSentence(
                        Finding.TemporaryReplica,
                        "The shard of " + recorded.podName()
                                + " has a replica only during the maintenance: if its primary fails, the "
                                + "replica is promoted, and the last writes can be lost"))
                .filter(risk -> hasTemporaryReplica());
    }

    private boolean hasTemporaryReplica() {
        return !s.loans().isEmpty() && recorded.own().role() == Role.PRIMARY && replicasBefore(recorded.node()) == 0;
    }

    private long replicasBefore(NodeId primary) {
        return before.values().stream()
                .filter(p -> p.primary().equals(Optional.of(primary)))
                .count();
    }

    /**
     * Returns a warning for each shard that has fewer replicas because of this maintenance. Such a shard has a node on
     * the pod's worker, or has lent a replica to another shard. If the whole worker is in maintenance, each pod reports
     * only its own shard and those lenders, because the worker's status combines the warnings of all its pods.
     */
    private Stream<ConditionSentence> fewerReplicas() {
        Stream<NodeId> lenders = s.loans().stream().flatMap(loan -> loan.former().stream());
        Stream<NodeId> leaving = Stream.concat(
                Stream.of(recorded.node()),
                down.stream().filter(node -> s.subject().machine().isEmpty()).sorted());
        return Stream.concat(leaving, lenders)
                .flatMap(node -> s.view().primaryOf(node).stream())
                .filter(primary -> primary.voter() && !down.contains(primary.id()))
                .distinct()
                .flatMap(primary -> fewerReplicas(primary).stream());
    }

    private Optional<ConditionSentence> fewerReplicas(Member primary) {
        long had = votersBefore()
                .filter(was -> was.slots().intersects(primary.slots()))
                .mapToLong(was -> replicasBefore(was.id()))
                .max()
                .orElse(0);
        long has = staying(primary);
        String cost = has == 0
                ? "no replica: if it fails, its slots are unavailable until it is back, and its keys are lost if it comes back empty"
                : Plural.of(has, "replica") + " instead of " + had;
        boolean byMachine = has < s.view().replicasOf(primary.id()).size();
        String subject = (byMachine ? "While the worker is down, " : "Primary ") + primary.name();
        // Also warn if the shard never had a replica, but a borrowed node is now its primary. If that node restarts
        // empty, the original primary later copies the empty data and loses the keys on its own volume.
        boolean dependsOnSpare =
                has == 0 && hasTemporaryReplica() && s.ownersOfShard().contains(primary);
        return has < had || dependsOnSpare
                ? Optional.of(new ConditionSentence(Finding.FewerReplicas, subject + " has " + cost))
                : Optional.empty();
    }

    private long staying(Member primary) {
        return s.view().replicasOf(primary.id()).stream()
                .filter(m -> !down.contains(m.id()))
                .count();
    }

    private Stream<Position> votersBefore() {
        return before.values().stream()
                .filter(p -> p.role() == Role.PRIMARY && !p.slots().isEmpty());
    }

    /** Returns how many primaries with slots may fail at the same time while more than half of them remain. */
    private static long survives(long voters) {
        return WorkerLoss.mostPrimaries((int) voters);
    }

    private static Map<String, Long> countEach(Stream<String> machines) {
        return machines.collect(Collectors.groupingBy(machine -> machine, TreeMap::new, Collectors.counting()));
    }

    private static String names(List<Member> members) {
        return Plural.some(members.stream().map(Member::name).toList(), MOST_NAMES);
    }
}
