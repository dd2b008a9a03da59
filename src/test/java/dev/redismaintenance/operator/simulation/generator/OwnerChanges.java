package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.memory.InMemoryCluster;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Owner;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Generates a random change by the owner of a cluster, such as adding a node, and records the change in the
 * {@link TrueCluster}. The owner pays no attention to what the operator is doing.
 */
final class OwnerChanges {
    /**
     * The seconds for which the simulated cluster owner waits for a healthy cluster before a change, as
     * {@code --cluster check} would define it. After that time, the owner drops the change.
     */
    private static final int PATIENCE = 40;

    private final CaseRun run;
    private final RandomChoices dice;
    private final TrueCluster cluster;
    private final InMemoryCluster servers;
    private final Owner owner;

    /** The pods that the cluster has at the start, in the random order in which the owner picks them for a change. */
    private final List<String> preferred;

    private final int shard;

    OwnerChanges(CaseRun run, RandomChoices dice) {
        this.run = run;
        this.dice = dice;
        cluster = dice.any(run.withShards());
        servers = cluster.servers;
        owner = new Owner(cluster.watched);
        preferred = dice.shuffled(cluster.pods());
        shard = dice.any(List.copyOf(cluster.slotsOf.keySet()));
    }

    Activity any() {
        return switch (dice.between(0, 9)) {
            case 0, 1 -> addShard();
            case 2 -> addReplica();
            case 3 -> scaleUp(pod -> Activity.pause(0));
            case 4, 5 -> withReplica(pod -> true, this::delNode);
            case 6 -> scaleDown();
            case 7 -> withReplica(pod -> cluster.shardOf.get(pod) != shard, this::replicate);
            default ->
                withReplica(pod -> !servers.cannotSave(pod), this::failOver).then(() -> !servers.failoverRunning());
        };
    }

    /**
     * Simulates a person who adds a shard. The new node joins the cluster before the first drain or update, and gets
     * its slots when the returned activity runs.
     */
    private Activity addShard() {
        run.start(scaleUp(this::addNode));
        return whenSound(
                () -> cluster.shardOf.containsValue(TrueCluster.SPARE)
                        && emptyPrimariesAreSpares()
                        && noSpareTerminates(),
                Activity.once(this::rebalance));
    }

    private Activity addReplica() {
        return scaleUp(pod -> addNode(pod)
                .then(whenSound(
                        () -> cluster.shardOf.containsKey(pod) && !cluster.ownsSlots(pod),
                        Activity.once(() -> replicate(pod)))));
    }

    private Activity scaleUp(Function<String, Activity> next) {
        List<String> places = dice.shuffled(run.workers);
        return Activity.once(() -> places.stream()
                .filter(worker -> !run.namespace.pods.cordoned(worker) && run.namespace.scaledDown.isEmpty())
                .findFirst()
                .ifPresent(worker -> {
                    String pod = highestSet().scaleUp(worker);
                    cluster.giveVolume(pod);
                    cluster.applyBudgets();
                    if (cluster.full) {
                        servers.memory(pod, 64 << 20, 65 << 20);
                    }
                    tell("scale-up: " + pod + " starts on " + worker);
                    run.start(next.apply(pod));
                }));
    }

    private SimulatedStatefulSets.StatefulSet highestSet() {
        return cluster.statefulSets.get(cluster.statefulSets.size() - 1);
    }

    private Activity addNode(String pod) {
        Activity note = Activity.once(() -> {
            tell("add-node " + pod);
            cluster.shardOf.put(pod, TrueCluster.SPARE);
        });
        return whenSound(
                () -> servers.up(pod) && !run.namespace.pods.isTerminating(pod), note.then(owner.addNode(pod)));
    }

    private boolean emptyPrimariesAreSpares() {
        return cluster.shardOf.keySet().stream()
                .allMatch(pod -> cluster.primaryFor(pod).isPresent() || cluster.shardOf.get(pod) == TrueCluster.SPARE);
    }

    /**
     * Returns whether no spare node is terminating. Slots that move to a terminating pod are lost with or without the
     * operator, so the two runs would differ only by their timing.
     */
    private boolean noSpareTerminates() {
        return cluster.members(TrueCluster.SPARE).stream().noneMatch(run.namespace.pods::isTerminating);
    }

    private void rebalance() {
        Map<Integer, String> primaries = new TreeMap<>();
        cluster.slotsOf
                .keySet()
                .forEach(one -> primaries.put(one, cluster.primaryOf(one).orElseThrow()));
        List<String> takers = owner.rebalance();
        tell("rebalance, which gives slots to " + takers);
        for (String taker : takers) {
            cluster.shardOf.put(taker, primaries.size());
            primaries.put(primaries.size(), taker);
        }
        primaries.forEach((one, primary) -> cluster.slotsOf.put(one, servers.slots(primary)));
    }

    private void delNode(String pod) {
        tell("del-node " + pod);
        cluster.shardOf.remove(pod);
        owner.delNode(pod);
    }

    private Activity scaleDown() {
        Supplier<String> highest = () -> cluster.pods().get(cluster.pods().size() - 1);
        return whenSound(() -> isReplica(highest.get()), Activity.once(() -> {
            delNode(highest.get());
            tell("scale-down");
            highestSet().scaleDown();
            cluster.applyBudgets();
        }));
    }

    /**
     * Scales the StatefulSet down without {@code del-node}, whatever role the removed member has by then. If the
     * webhook keeps holding the pod, the owner reverts the scale-down.
     */
    Activity scaleDownMember() {
        Supplier<String> highest = () -> cluster.pods().get(cluster.pods().size() - 1);
        BooleanSupplier possible = () -> run.namespace.scaledDown.isEmpty()
                && cluster.shardOf.getOrDefault(highest.get(), TrueCluster.SPARE) != TrueCluster.SPARE
                && cluster.members(cluster.shardOf.get(highest.get())).size() > 1;
        return whenSound(
                possible, Activity.once(() -> run.start(remove(highestSet().lowerReplicas()))));
    }

    private Activity remove(String pod) {
        Activity patience = run.pause(PATIENCE);
        return run.begin("scale-down of " + pod).then(() -> {
            if (highestSet().mayRemove(pod)) {
                removed(pod);
                return true;
            }
            if (!patience.act()) {
                return false;
            }
            tell("the scale-down is taken back");
            highestSet().raiseReplicas(pod);
            return true;
        });
    }

    private void removed(String pod) {
        if (run.withOperator && servers.up(pod) && !run.namespace.pods.isTerminating(pod)) {
            boolean lastCopy = cluster.primaryFor(pod).isPresent()
                    && servers.holdsKeys(pod)
                    && cluster.otherCopies(pod).isEmpty();
            if (cluster.ownsSlots(pod) || lastCopy) {
                run.findings.violated(
                        Rule.NEEDED_POD_STAYS, "the scale-down removes " + pod + ", which its shard needs");
            }
        }
        tell(pod + " is scaled away");
        NodeId id = servers.id(pod);
        cluster.shardOf.remove(pod);
        cluster.lostFiles.add(pod);
        cluster.watched.disturb();
        run.namespace.pods.scheduler().removeForGood(pod);
        cluster.applyBudgets();
        run.start(run.pause(PATIENCE / 2)
                .then(Activity.once(() -> cluster.pods().stream()
                        .filter(servers::up)
                        .forEach(other -> servers.personForgets(other, id)))));
    }

    private void replicate(String pod) {
        String primary = cluster.primaryOf(shard).orElseThrow();
        tell("CLUSTER REPLICATE " + primary + " on " + pod);
        cluster.shardOf.put(pod, shard);
        cluster.movedByOwner.add(pod);
        owner.replicate(pod, primary);
    }

    private void failOver(String pod) {
        tell("CLUSTER FAILOVER on " + pod);
        cluster.chosenPrimaries.put(cluster.shardOf.get(pod), pod);
        servers.personFailsOver(pod);
    }

    /**
     * Applies a person's change to a replica. A replica that has been evicted is preferred, because the change can then
     * collide with that replica's unfinished maintenance.
     */
    private Activity withReplica(Predicate<String> suits, Consumer<String> change) {
        Supplier<Optional<String>> choice = () -> preferred.stream()
                .filter(this::isReplica)
                .filter(suits)
                .min(Comparator.comparing(pod -> !run.namespace.wasEvicted(pod)));
        return whenSound(
                () -> choice.get().isPresent(),
                Activity.once(() -> change.accept(choice.get().orElseThrow())));
    }

    private boolean isReplica(String pod) {
        return cluster.shardOf.getOrDefault(pod, TrueCluster.SPARE) != TrueCluster.SPARE
                && servers.inSync(pod)
                && !run.namespace.pods.isTerminating(pod);
    }

    private Activity whenSound(BooleanSupplier possible, Activity change) {
        BooleanSupplier now = () -> isSound() && possible.getAsBoolean();
        Activity patience = Activity.pause(PATIENCE);
        Activity wait = () -> now.getAsBoolean() || patience.act();
        return wait.then(Activity.onlyIf(now, change));
    }

    private boolean isSound() {
        return cluster.faulty.isEmpty()
                && !servers.failoverRunning()
                && servers.membersAgree()
                && cluster.shardOf.keySet().stream().allMatch(pod -> servers.up(pod) && servers.isMember(pod))
                && cluster.slotsOf.keySet().stream()
                        .allMatch(one -> cluster.primaryOf(one).isPresent());
    }

    private void tell(String change) {
        run.begin(change).act();
        cluster.changes();
        run.findings.reach(
                CoverageGoal.OWNER_ACTS_DURING_MAINTENANCE, !run.maintenances().isEmpty());
    }
}
