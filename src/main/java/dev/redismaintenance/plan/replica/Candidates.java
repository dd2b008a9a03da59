package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.InSync;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.gate.UnavailableNodes;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.member.Membership;
import dev.redismaintenance.plan.member.OutdatedNodeAddresses;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which replica should take over from this primary?
 *
 * <p>Eligible is a replica of it on an available node that is counted on, and that could serve the shard ({@link TakeoverChecks},
 * {@link Room}, {@link TakeoverMismatches}). Among those: in sync first, then one that has room for all keys, then one that has the
 * users, modules and settings of the primary, then
 * one whose machine is neither cordoned nor asked for, another machine, the same version,
 * another zone, the least lag, and by id so that the answer is always the same. A spare that another maintenance has lent comes last: it
 * has to go home.
 */
public final class Candidates {
    private final ClusterView view;
    private final Member primary;
    private final Set<NodeId> gone;
    private final Set<NodeId> lent;
    private final Set<NodeId> avoided;
    private final boolean forGood;
    private final KeyLoss keyLoss;
    private final Set<NodeId> awaited;
    /** A node without a pod has a successor outside the cluster, so it does not return by itself. */
    private final boolean unjoined;
    private final Set<NodeId> overdue;

    /** @param forGood also one whose copy the others of the shard, the primary among them, could not load as they are now */
    public Candidates(Situation s, Member primary, Set<NodeId> gone, boolean forGood) {
        this.forGood = forGood;
        this.keyLoss = s.rights().keyLoss();
        this.view = s.view();
        this.primary = primary;
        this.gone = gone;
        this.lent = s.lent();
        this.avoided = s.avoided();
        this.awaited = s.automatic().map(AutomaticRequest::awaited).orElse(Set.of());
        this.unjoined = s.automatic().filter(request -> !request.unjoined().isEmpty()).isPresent();
        this.overdue = s.automatic().map(AutomaticRequest::overdue).orElse(Set.of());
    }

    /** The best one, where those that are wished for go before the others. */
    public Optional<Member> best(Predicate<Member> wished) {
        return view.replicasOf(primary.id()).stream().filter(m -> unfit(m).isEmpty())
                .min(Comparator.comparing((Member m) -> !m.inSync())
                        .thenComparing(m -> Room.cannotServe(m, primary).isPresent())
                        .thenComparing(m -> !wished.test(m))
                        .thenComparing(m -> lent.contains(m.id()))
                        .thenComparing(m -> TakeoverMismatches.exist(primary, m))
                        .thenComparing(m -> avoided.contains(m.id()))
                        .thenComparing(m -> m.onMachineOf(primary))
                        .thenComparing(m -> !TakeoverChecks.version(m).equals(TakeoverChecks.version(primary)))
                        .thenComparing(m -> m.pod().flatMap(PodFacts::zone).equals(primary.pod().flatMap(PodFacts::zone)))
                        .thenComparing(m -> -offset(m))
                        .thenComparing(Member::id));
    }

    /** Returns a replica in sync that would win the election after the primary's stop, although a maintenance wants its pod. */
    public Optional<Member> lastResort(Predicate<PodFacts> stays) {
        return view.replicasOf(primary.id()).stream()
                .filter(m -> m.inSync() && !m.failing() && !gone.contains(m.id()) && unable(m).isEmpty())
                .filter(m -> m.pod().filter(pod -> !pod.terminating() && stays.test(pod)).isPresent())
                .min(Comparator.comparing(Member::id));
    }

    /** One that cannot take over only at the moment. The others remember a primary that has failed over as one without slots. */
    public Optional<Member> returning() {
        List<Member> replicas = view.replicasOf(primary.id());
        Stream<Member> failedOver = awaited.stream().sorted().flatMap(id -> view.member(id).stream())
                .filter(m -> replicas.isEmpty() && m.role() == Role.PRIMARY);
        return Stream.concat(replicas.stream(), failedOver).filter(m -> !m.available() && !gone.contains(m.id()))
                .filter(m -> awaited.contains(m.id()) || (mayServeSoon(m) && !overdue.contains(m.id())))
                .filter(m -> unable(m).isEmpty() && !(unjoined && m.pod().isEmpty())).findFirst();
    }

    /** Returns the wait for the one that is {@link #returning}. */
    public Decision awaitReturning() {
        Member m = returning().orElseThrow();
        return awaited.contains(m.id())
                ? Decisions.wait(Reason.WaitingForReplica, m.name() + " cannot take over from " + primary.name() + " yet: it "
                        + unfit(m).orElse("is not ready") + ". The operator waits for it before it copies any data")
                : await(m, primary, primary.id());
    }

    /**
     * Will it answer, and its pod be ready, without anybody's help? Redis answers nothing while it loads its copy, and Kubernetes holds a pod for unready
     * until the next probe. Whoever is dead is soon held for failed.
     */
    static boolean mayServeSoon(Member m) {
        return !m.failing() && !m.isolated() && m.pod().filter(p -> p.running() && !p.terminating() && !p.closed()).isPresent();
    }

    /** @param going the node that it is to take over from, and cannot yet: the primary, or another replica of it */
    public static Decision await(Member m, Member primary, NodeId going) {
        return Decisions.wait(Reason.WaitingForReplica, m.name() + (m.reachable() ? " is a replica of " + primary.name() + ", but its pod is not ready"
                : " does not answer" + m.problem().map(p -> ": " + p).orElse("")) + ". If this does not change, set "
                + (going.equals(primary.id()) ? "demoteNode: false, and the slots move instead" : "evictHaReplica: false, and the replica "
                + "stays where it is"));
    }

    /** Why none is eligible, one clause a replica. */
    public String whyNone() {
        List<Member> replicas = view.replicasOf(primary.id());
        return replicas.isEmpty() ? primary.name() + " has no replica"
                : replicas.stream().map(m -> m.name() + " " + (m.reachable() ? unfit(m).orElse("is eligible") : "does not answer"))
                        .collect(Collectors.joining("; "));
    }

    private Optional<String> unfit(Member m) {
        if (!m.reachable()) {
            return Optional.of(m.noAnswer());
        }
        if (m.pod().filter(PodFacts::closed).isPresent()) {
            return Optional.of("is in maintenance");
        }
        if (gone.contains(m.id())) {
            return Optional.of(m.onMachineOf(primary) ? "shares a worker with " + primary.name()
                    : "must leave its worker too");
        }
        if (overdue.contains(m.id())) {
            return Optional.of("has not become ready and in sync in time");
        }
        return m.available() ? unable(m)
                : Optional.of(m.failing() ? "is reported as failing" : "is not available, because its pod is starting or stopping");
    }

    private Optional<String> unable(Member m) {
        return TakeoverChecks.cannotBePromoted(m, primary, keyLoss)
                .or(() -> view.shardOf(primary.id()).filter(other -> !forGood && !TakeoverChecks.canReplicate(other, m)).findFirst()
                .map(older -> "runs " + TakeoverChecks.version(m) + ", and " + older.name() + " with " + TakeoverChecks.version(older)
                        + " cannot load its data: update that one first, or set demoteNode: true if it returns updated"));
    }

    private static long offset(Member m) {
        return m.report().map(r -> r.replication().offset()).orElse(0L);
    }

    /** Fails the shard over if the gates pass, or waits until the replica is ready for it. */
    public static Decision handOver(Situation s, Member from, Member to, UnavailableNodes away, NodeId touched, Reason reason,
            String message) {
        return prepare(s, from, to).orElseGet(() -> Decisions.gated(s, s.view().afterHandover(from.id(), to.id()), away, Set.of(touched),
                        new Step.Handover(from.id(), to.id()), reason, message + TakeoverNotes.remarks(from, to)));
    }

    /** Returns the step or the wait that comes before a failover. A restarted replica would send its clients to its old address. */
    public static Optional<Decision> prepare(Situation s, Member from, Member to) {
        return OutdatedNodeAddresses.correct(s, to)
                .or(() -> notReady(s.view(), from, to).map(why -> BrokenReplicationLink.await(s.view(), to, from, why)))
                .or(() -> Membership.correctAddress(s, to));
    }

    /**
     * What is still missing before {@code to} may be asked to take over from {@code from}; empty when the failover will be
     * short and will succeed. The server answers OK in any case: with a broken replication link it then stalls the shard's
     * writes for 5 s, and Redis does nothing at all while the voters do not see the candidate as a replica.
     */
    public static Optional<String> notReady(ClusterView view, Member from, Member to) {
        if (from.report().isEmpty() || to.report().isEmpty()) {
            return Optional.of((from.report().isEmpty() ? from : to).name() + " does not answer");
        }
        Optional<String> bug = FailoverFaults.against(view, from, to);
        if (bug.isPresent()) {
            return bug;
        }
        if (!to.report().get().stateOk()) {
            return Optional.of(to.name() + " does not report a healthy cluster yet and would answer CLUSTERDOWN");
        }
        Optional<String> lag = TakeoverChecks.cannotWrite(to).map(why -> why + ": " + to.writeRepair())
                .or(() -> InSync.lacks(to.report().get(), from.report().get()).map(l -> l + cause(from, to)));
        if (lag.isPresent()) {
            return lag.map(l -> to.name() + " is not ready to take over yet: " + l);
        }
        if (!listed(view, from, to)) {
            return Optional.of(from.name() + " does not list " + to.name() + " as an online replica");
        }
        for (Member voter : view.voters().filter(Member::reachable).toList()) {
            NodeReport eyes = voter.report().get();
            boolean sees = eyes.row(to.id()).filter(r -> r.role() == Role.REPLICA && r.primary().filter(from.id()::equals).isPresent()
                    && !r.failing() && r.linkUp()).isPresent();
            if (!sees) {
                return Optional.of(voter.name() + " does not yet see " + to.name() + " as a connected replica of " + from.name());
            }
            if (eyes.row(from.id()).filter(r -> !r.failing() && (r.linkUp() || r.myself())).isEmpty()) {
                return Optional.of(voter.name() + " does not see " + from.name() + " as connected");
            }
        }
        return Optional.empty();
    }

    /** Why its link may never come up by itself. A primary that cannot write answers even its replicas' PING with an error. */
    private static String cause(Member from, Member to) {
        if (!TakeoverChecks.canReplicate(to, from)) {
            return "; it runs " + TakeoverChecks.version(to) + " and cannot load a copy of " + TakeoverChecks.version(from) + ": update it";
        }
        return TakeoverChecks.cannotWrite(from).map(why -> "; " + from.name() + " " + why + ": " + from.writeRepair())
                .orElse("");
    }

    /** The primary's list may name other addresses than anybody else does: then all that are alive have to be online for one to be. */
    private static boolean listed(ClusterView view, Member from, Member replica) {
        List<ReplicaLink> online = from.report().stream().flatMap(r -> r.replication().replicas().stream()).filter(ReplicaLink::online).toList();
        long alive = view.replicasOf(from.id()).stream().filter(r -> !r.failing()).count();
        return online.size() >= alive || online.stream().anyMatch(link -> ShardCopies.leadsTo(link, replica));
    }
}
