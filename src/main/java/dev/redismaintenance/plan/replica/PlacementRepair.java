package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.slots.KeyLoss;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Position;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the fewest commands after which a cluster survives the loss of any one worker or zone, and writes them for a person. Failovers
 * copy nothing, so they come first if they are enough. Otherwise replicas change their shards, which also works with local volumes.
 */
public final class PlacementRepair {
    /** The verdict names the rest when these are done. */
    private static final int MOST_COMMANDS = 4;

    /** Two elections at a time can spoil each other. */
    private static final String PAUSE = "; sleep 5; ";

    private final FailureDomain domain;

    private record Attachment(Member replica, Member primary) {}

    /** @param attachments one, or two by which replicas swap their shards */
    private record Change(List<Attachment> attachments, ClusterView after, int risks) {}

    public PlacementRepair(FailureDomain domain) {
        this.domain = domain;
    }

    /**
     * Returns the repair as sentences without the last full stop.
     *
     * @param manager the resource of another operator, which decides by the name of a pod which shard it has
     */
    public String advice(ClusterView view, Optional<String> manager) {
        if (risks(view) == 0) {
            return "Fail over, which pauses the writes of a shard for milliseconds: "
                    + failovers(view).stream()
                            .limit(MOST_COMMANDS)
                            .map(f -> CliCommand.on(List.of(f.to()), "CLUSTER FAILOVER"))
                            .collect(Collectors.joining(PAUSE));
        }
        List<Attachment> attachments = manager.isPresent() ? List.of() : attachments(view);
        if (attachments.isEmpty()) {
            return unfitReplica(view).orElseGet(() -> otherwise(view));
        }
        return "Attach replicas to other shards. Each copies its new shard, and is no copy of any until then: "
                + attachments.stream()
                        .map(one -> CliCommand.on(
                                List.of(one.replica()),
                                "CLUSTER REPLICATE " + one.primary().id().value()))
                        .collect(Collectors.joining("; "));
    }

    /** Returns whether commands to the servers can lessen the risks. */
    public boolean hasCommands(ClusterView view, Optional<String> manager) {
        return risks(view) == 0 || (manager.isEmpty() && bestChange(view).isPresent());
    }

    /** Returns the number of risks that no failovers remove. */
    private int risks(ClusterView view) {
        List<Position> nodes = WorkerLoss.positions(view);
        boolean majority = WorkerLoss.ofMajority(nodes, domain).isEmpty()
                || nextFailover(view).isPresent();
        return WorkerLoss.ofCopies(nodes, domain).size() + (majority ? 0 : 1);
    }

    private Optional<PrimarySpread.Failover> nextFailover(ClusterView view) {
        return PrimarySpread.next(
                view.voters().toList(),
                primary -> view.replicasOf(primary.id()).stream()
                        .filter(replica -> replica.available()
                                && obstacle(replica, primary).isEmpty())
                        .toList(),
                domain);
    }

    /** A pasted command passes no safety check. The users and modules in use are not read for a verdict, so any difference counts. */
    private static Optional<String> obstacle(Member node, Member owner) {
        return TakeoverChecks.cannotBePromoted(node, owner, KeyLoss.NONE)
                .or(() -> Mismatches.of(owner, node).map(Mismatch::text).findFirst())
                .or(() -> TakeoverChecks.alwaysReplicates(owner, node)
                        ? Optional.empty()
                        : Optional.of(
                                "runs " + TakeoverChecks.version(node) + ", so update " + owner.name() + " first"));
    }

    private List<PrimarySpread.Failover> failovers(ClusterView view) {
        List<PrimarySpread.Failover> all = new ArrayList<>();
        ClusterView after = view;
        for (var next = nextFailover(after);
                next.isPresent() && all.size() < MOST_COMMANDS;
                next = nextFailover(after)) {
            all.add(next.get());
            after = after.afterHandover(next.get().from().id(), next.get().to().id());
        }
        return all;
    }

    private List<Attachment> attachments(ClusterView view) {
        // a later swap may move a replica again, and only its last shard counts
        Map<NodeId, Attachment> all = new LinkedHashMap<>();
        for (Optional<Change> next = bestChange(view);
                next.isPresent() && all.size() < MOST_COMMANDS;
                next = bestChange(next.get().after())) {
            next.get().attachments().forEach(one -> all.put(one.replica().id(), one));
        }
        return List.copyOf(all.values());
    }

    private Optional<Change> bestChange(ClusterView view) {
        int before = risks(view);
        return atRisk(view).stream()
                .flatMap(primary -> changes(view, primary)
                        .filter(change -> change.risks() < before)
                        .min(Comparator.comparingInt(Change::risks)
                                .thenComparingInt(change -> change.attachments().size()))
                        .stream())
                .findFirst();
    }

    /** Returns the primaries of the first few risks. */
    private List<Member> atRisk(ClusterView view) {
        return WorkerLoss.worstFirst(WorkerLoss.positions(view), domain).stream()
                .flatMap(risk -> risk.pods().stream())
                .flatMap(pod -> view.ofPod(pod).filter(Member::voter).stream())
                .distinct()
                .limit(MOST_COMMANDS)
                .toList();
    }

    private Stream<Change> changes(ClusterView view, Member primary) {
        return view.all().stream()
                .filter(donor -> !donor.voter() && !donor.replicaOf(primary.id()) && mayReplicate(donor, primary))
                .sorted(Comparator.comparing(Member::name))
                .flatMap(donor -> {
                    Attachment gift = new Attachment(donor, primary);
                    Stream<List<Attachment>> swaps = donor.primary().flatMap(view::member).stream()
                            .flatMap(other -> view.replicasOf(primary.id()).stream()
                                    .filter(own -> mayReplicate(own, other))
                                    .map(own -> List.of(gift, new Attachment(own, other))));
                    return Stream.concat(Stream.of(List.of(gift)), swaps);
                })
                .map(attachments -> change(view, attachments));
    }

    /** A primary without slots may have keys that the copy would delete. */
    private static boolean mayReplicate(Member node, Member primary) {
        boolean empty = node.role() == Role.REPLICA
                || node.report().filter(report -> report.keys() == 0).isPresent();
        return empty
                && node.available()
                && primary.reachable()
                && TakeoverChecks.canReplicate(node, primary)
                && obstacle(node, primary).isEmpty()
                && Room.cannotFork(primary).isEmpty();
    }

    private Change change(ClusterView view, List<Attachment> attachments) {
        ClusterView after = view;
        for (Attachment one : attachments) {
            after = after.afterReplicate(
                    one.replica().id(), Optional.of(one.primary().id()));
        }
        return new Change(attachments, after, risks(after));
    }

    /** Names a replica that is in the right place, but cannot take over. Moving a pod would not help then. */
    private Optional<String> unfitReplica(ClusterView view) {
        return atRisk(view).stream()
                .flatMap(primary -> view.replicasOf(primary.id()).stream()
                        .filter(replica -> !domain.of(replica).equals(domain.of(primary)))
                        .flatMap(replica -> obstacle(replica, primary)
                                .map(why -> "A failover has to wait, because the replica " + replica.name() + " " + why)
                                .stream()))
                .findFirst();
    }

    private String otherwise(ClusterView view) {
        String kind = domain.kind();
        if (WorkerLoss.mostPrimaries((int) view.voters().count()) == 0) {
            return "Add shards: only a cluster of three or more can elect a replica";
        }
        Optional<Member> replica = atRisk(view).stream()
                .flatMap(primary -> view.replicasOf(primary.id()).stream())
                .filter(Member::available)
                .findFirst();
        if (replica.isEmpty()
                || atRisk(view).stream()
                        .anyMatch(primary -> view.replicasOf(primary.id()).isEmpty())) {
            return "Give each shard a replica that does not share its " + kind;
        }
        String spread = "Spread the pods of each shard over three " + kind
                + "s, with an anti-affinity or a topology spread constraint";
        if (!domain.equals(FailureDomain.WORKER)) {
            return spread;
        }
        return spread + ". If no volume binds the replica " + replica.get().name()
                + " to its worker, this moves it, and its shard lacks it meanwhile: " + move(replica.get());
    }

    /** A verdict can be minutes old, and a deletion is never refused. So the command first asks whether the pod is still a replica. */
    private static String move(Member replica) {
        PodFacts pod = replica.pod().orElseThrow();
        String worker = ShellText.quote(pod.kubernetesNode().orElse(""));
        String delete = "kubectl delete pod " + pod.name() + " -n "
                + pod.reach().container().namespace();
        String move = pod.nodeClosed()
                ? delete
                : "kubectl cordon " + worker + "; " + delete + PAUSE + "kubectl uncordon " + worker;
        return "if " + CliCommand.on(List.of(replica), "INFO replication") + " | grep -q master_link_status:up; then "
                + move + "; else echo 'The pod is no replica in sync, so wait for the next verdict'; fi";
    }
}
