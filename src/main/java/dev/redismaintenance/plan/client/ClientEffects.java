package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.client.ClientTrait;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Describes what applications will notice of a maintenance. The sentences contain no numbers of clients, because the
 * status would otherwise have to be rewritten whenever a client connects.
 */
public final class ClientEffects {
    private final Situation s;
    private final Member target;

    /** The kinds of effect on applications, the worst first. */
    public enum Kind {
        ScriptsCached,
        KeepsSlotMap,
        NoReplicaToWaitFor,
        Subscribers,
        ReplicaReads,
        BlockedClients,
        ClientsNotChecked
    }

    public record Effect(Kind kind, String sentence) {}

    private ClientEffects(Situation situation, Member target) {
        this.s = situation;
        this.target = target;
    }

    /** Returns the nodes whose clients can notice the maintenance. */
    public static List<Member> nodes(Situation s) {
        Stream<Member> primaries = Stream.concat(s.target().stream().filter(Member::voter), s.ownersOfShard().stream());
        return Stream.concat(
                        s.target().stream(),
                        primaries.flatMap(primary -> s.view().shardOf(primary.id())))
                .filter(Member::reachable)
                .distinct()
                .toList();
    }

    /** Returns the effects on applications that the operator can tell without running {@code CLIENT LIST}. */
    public static List<Effect> of(Situation s) {
        return s.target().stream()
                .map(target -> new ClientEffects(s, target))
                .flatMap(effects -> Stream.concat(effects.scripts(), effects.notChecked()))
                .toList();
    }

    /**
     * Returns all effects, for a dry run.
     *
     * @param last the situation after the planned steps
     */
    public static List<Effect> foreseen(Situation s, Situation last, boolean entering) {
        return s.target().stream()
                .map(target -> new ClientEffects(s, target))
                .flatMap(effects -> Stream.of(
                        effects.scripts(),
                        effects.ofMove(last),
                        entering ? effects.ofStop(last) : Stream.<Effect>empty(),
                        effects.notChecked()))
                .flatMap(some -> some)
                .distinct()
                .toList();
    }

    /**
     * Warns that cached scripts do not reach the node that takes over. The operator cannot copy them, because no
     * supported server lists its scripts. Valkey's {@code SCRIPT SHOW} needs the hash of a script, which only
     * {@code MONITOR} would reveal.
     */
    private Stream<Effect> scripts() {
        boolean cached =
                nodes(s).stream().anyMatch(node -> ClientAccess.activity(node).cachedScripts() > 0);
        return when(
                cached && movesSlots(),
                Kind.ScriptsCached,
                "The shard of " + target.name() + " has cached scripts, which cannot be "
                        + "copied: after each takeover, EVALSHA can fail with NOSCRIPT until the client loads its script again");
    }

    private boolean movesSlots() {
        return target.voter()
                || s.recorded()
                        .map(recorded -> recorded.placement().own())
                        .filter(own -> !own.slots().isEmpty())
                        .isPresent();
    }

    private Stream<Effect> ofMove(Situation last) {
        return nodes(s).stream()
                .filter(node ->
                        node.voter() && !node.slots().minus(slotsIn(last, node)).isEmpty())
                .flatMap(this::ofSlotSource);
    }

    private static SlotRanges slotsIn(Situation last, Member node) {
        return last.view().member(node.id()).map(Member::slots).orElse(SlotRanges.NONE);
    }

    private Stream<Effect> ofSlotSource(Member source) {
        boolean sharded = s.view()
                .shardOf(source.id())
                .anyMatch(node -> ClientAccess.activity(node).shardChannels() > 0);
        String recovery = ClientAccess.cannotClose(source).isEmpty()
                ? "the operator closes those connections, and the clients miss messages until they have subscribed again"
                : "clients that do not subscribe again by themselves get no more messages";
        return Stream.of(
                        when(
                                has(source, ClientTrait.LETTUCE_6),
                                Kind.KeepsSlotMap,
                                "Lettuce 6 is connected to " + source.name()
                                        + ": without topology refresh, which Spring Boot 3 leaves off, it keeps sending commands there"),
                        when(
                                sharded,
                                Kind.Subscribers,
                                "Sharded subscriptions in the shard of " + source.name() + " end when its slots move: "
                                        + recovery),
                        when(
                                has(source, ClientTrait.BLOCKS),
                                Kind.BlockedClients,
                                "Clients wait in blocking commands on " + source.name()
                                        + ": when its slots move, they are redirected or get the error UNBLOCKED"))
                .flatMap(some -> some);
    }

    private Stream<Effect> ofStop(Situation last) {
        boolean staysReplica =
                last.target().filter(node -> node.role() == Role.REPLICA).isPresent();
        boolean readNow = target.role() == Role.REPLICA && has(target, ClientTrait.READS_FROM_REPLICAS);
        boolean readLater = staysReplica
                && s.view().replicasOf(target.id()).stream().anyMatch(r -> has(r, ClientTrait.READS_FROM_REPLICAS));
        boolean subscribed = has(target, ClientTrait.SUBSCRIBES)
                || (!target.voter() && has(target, ClientTrait.SUBSCRIBES_TO_SHARD));
        return Stream.of(
                        when(
                                losesLastReplica(last),
                                Kind.NoReplicaToWaitFor,
                                "While " + target.name()
                                        + " is away, its shard has no replica: WAIT returns 0, and locks that rely on it fail"),
                        when(
                                subscribed,
                                Kind.Subscribers,
                                "Clients have subscriptions on " + target.name()
                                        + ": when its pod stops, they miss messages until they have connected again"),
                        when(
                                readNow || readLater,
                                Kind.ReplicaReads,
                                "Clients read from the replicas of this shard, so from " + target.name()
                                        + " too: their reads can stall or fail when its pod stops"))
                .flatMap(some -> some);
    }

    private boolean losesLastReplica(Situation last) {
        Set<NodeId> down = last.machineOfTarget();
        return last.target()
                .filter(node -> node.role() == Role.REPLICA)
                .flatMap(node -> last.view().primaryOf(node.id()))
                .filter(primary -> primary.voter()
                        && last.view().replicasOf(primary.id()).stream().allMatch(r -> down.contains(r.id())))
                .isPresent();
    }

    private Stream<Effect> notChecked() {
        return nodes(s).stream()
                .flatMap(node -> notChecked(node).stream())
                .limit(1)
                .map(text -> new Effect(Kind.ClientsNotChecked, text));
    }

    private static Optional<String> notChecked(Member node) {
        return ClientAccess.cannotList(node)
                .map(cause -> "Clients are not checked, and sharded subscribers are not closed: " + cause)
                .or(() -> ClientAccess.activity(node)
                        .failure()
                        .map(cause -> "The clients of " + node.name() + " are not known: " + cause))
                .or(() -> ClientAccess.cannotClose(node).map(cause -> "Sharded subscribers are not closed: " + cause));
    }

    private static boolean has(Member node, ClientTrait trait) {
        return ClientAccess.activity(node).traits().contains(trait);
    }

    private static Stream<Effect> when(boolean applies, Kind kind, String sentence) {
        return applies ? Stream.of(new Effect(kind, sentence)) : Stream.empty();
    }
}
