package dev.redismaintenance.plan.repair;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.FailureDomain;
import dev.redismaintenance.plan.WorkerLoss;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Says which pods a person has to add or move if no change of roles makes a cluster resilient. Each move is first tried on
 * a model of the cluster, so the advice names only a move that lowers the risk.
 */
record PodAdvice(ClusterView view, FailureDomain domain) {
    /** Stands for a worker or zone without a pod of the cluster. The spaces ensure that none has this name. */
    private static final String FURTHER = "a further one";

    /** Limits the search in a large cluster. The replicas of the shards at risk come first, and one of them usually helps. */
    private static final int MOST_REPLICAS = 24;

    private static final int FEWEST_PLACES = 3;

    /**
     * @param useless the workers or zones of the cluster in which the replica would not lower the risk
     * @param needsFurther whether that holds for all of them
     */
    private record Move(Member replica, List<String> useless, boolean needsFurther) {}

    private record Risks(int endangered, int excess) {
        boolean isLowerThan(Risks other) {
            return endangered < other.endangered || (endangered == other.endangered && excess < other.excess);
        }
    }

    /** Returns whether the pods span too few workers or zones for any choice of primaries to keep the majority. */
    boolean lacksPlaces() {
        return places().size() * WorkerLoss.mostPrimaries(shards()) < shards();
    }

    /** Returns the advice as sentences without the last full stop. */
    String text() {
        if (WorkerLoss.mostPrimaries(shards()) == 0) {
            return "Add shards: only a cluster of three or more can elect a replica";
        }
        List<Member> alone = view.voters()
                .filter(primary -> view.replicasOf(primary.id()).isEmpty())
                .sorted(Comparator.comparing(Member::name))
                .toList();
        if (!alone.isEmpty()) {
            return join(alone.getFirst()).orElseGet(() -> addReplicas(alone));
        }
        Optional<Move> move = move();
        if (lacksPlaces()
                && move.filter(one -> helpsShard(one) && !one.needsFurther()).isEmpty()) {
            return addPlace(move);
        }
        return move.map(this::text).orElse("Give each of these shards a further replica in another " + domain.kind());
    }

    private String addReplicas(List<Member> alone) {
        return "These primaries have no replica: "
                + Plural.some(alone.stream().map(Member::name).toList())
                + ". Give each shard a replica that does not share its " + domain.kind();
    }

    /** A pod without a volume restarts empty and outside the cluster, so the missing replica may be running already. */
    private Optional<String> join(Member primary) {
        return view.all().stream()
                .filter(node -> node.isolated()
                        && node.emptyPrimary()
                        && node.pod().isPresent()
                        && node.report().orElseThrow().keys() == 0)
                .min(Comparator.comparing((Member node) -> domain.of(node).equals(domain.of(primary)))
                        .thenComparing(Member::name))
                .map(empty -> "Pod " + empty.name() + " runs empty outside the cluster. Make it the replica of "
                        + primary.name() + ": " + joinCommand(empty, primary));
    }

    /** REPLICATE fails until the handshake that MEET begins has ended. */
    private static String joinCommand(Member empty, Member primary) {
        String meet = " CLUSTER MEET " + ShellText.quote(primary.address().host()) + " "
                + primary.address().port() + " "
                + primary.report().orElseThrow().own().busPort();
        return CliCommand.script(
                List.of(empty),
                "",
                true,
                cli -> cli + meet + " && sleep 2 && " + cli + " CLUSTER REPLICATE "
                        + primary.id().value());
    }

    /** It names no command, because a deleted pod has nowhere better to go until the person has added the worker. */
    private String addPlace(Optional<Move> move) {
        String kind = domain.kind();
        int needed = Math.ceilDiv(shards(), WorkerLoss.mostPrimaries(shards()));
        return "No failover and no move among these " + kind + "s is enough: " + shards() + " primaries need " + needed
                + " "
                + kind + "s, and the pods span " + places().size() + ". Add a " + kind + ", and "
                + move.map(one -> "move the replica " + one.replica().name() + " there")
                        .orElse("run a replica there")
                + (places().size() >= FEWEST_PLACES ? ". An odd number of shards needs only three " + kind + "s" : "");
    }

    private String text(Move move) {
        String name = move.replica().name();
        if (move.needsFurther()) {
            return "Add a " + domain.kind() + ", and move the replica " + name + " there";
        }
        String advice = "Move the replica " + name + " to a " + domain.kind() + " other than "
                + String.join(", ", move.useless())
                + ". If a volume binds it, add a replica of its shard there instead";
        return domain.equals(FailureDomain.WORKER)
                ? advice + ". This moves it, and its shard lacks it meanwhile: " + command(move)
                : advice;
    }

    /**
     * Returns the command that moves a replica. It first checks that the pod is still a replica in sync, because the advice
     * can be minutes old. It leaves a worker alone that somebody else has cordoned.
     */
    private String command(Move move) {
        PodFacts pod = move.replica().pod().orElseThrow();
        String workers = move.useless().stream()
                .filter(worker -> view.pods().noneMatch(other -> other.isOn(worker) && other.nodeClosed()))
                .map(ShellText::quote)
                .collect(Collectors.joining(" "));
        String delete = "kubectl delete pod " + pod.name() + " -n "
                + pod.reach().container().namespace();
        String steps = workers.isEmpty()
                ? delete
                : "kubectl cordon " + workers + "; " + delete + "; sleep 5; kubectl uncordon " + workers;
        return "if " + CliCommand.on(List.of(move.replica()), "INFO replication")
                + " | grep -q master_link_status:up; then " + steps
                + "; else echo 'The pod is no replica in sync, so wait for the next verdict'; fi";
    }

    private Optional<Move> move() {
        Risks now = risks(view);
        return replicas().stream()
                .filter(replica -> risksWith(replica, FURTHER).isLowerThan(now))
                .findFirst()
                .map(replica -> move(replica, now));
    }

    private Move move(Member replica, Risks now) {
        Map<String, String> places = places();
        List<String> useless = places.keySet().stream()
                .filter(place -> !risksWith(replica, places.get(place)).isLowerThan(now))
                .toList();
        return new Move(replica, useless, useless.size() == places.size());
    }

    private boolean helpsShard(Move move) {
        return risksWith(move.replica(), FURTHER).endangered() < risks(view).endangered();
    }

    private List<Member> replicas() {
        List<String> atRisk = WorkerLoss.worstFirst(WorkerLoss.positions(view), domain).stream()
                .flatMap(risk -> risk.pods().stream())
                .toList();
        return view.voters()
                .sorted(Comparator.comparingInt((Member primary) ->
                                atRisk.contains(primary.name()) ? atRisk.indexOf(primary.name()) : atRisk.size())
                        .thenComparing(Member::name))
                .flatMap(primary -> view.replicasOf(primary.id()).stream().sorted(Comparator.comparing(Member::name)))
                .filter(Member::available)
                .limit(MOST_REPLICAS)
                .toList();
    }

    private Risks risksWith(Member replica, String worker) {
        return risks(view.with(replica.id(), pod -> pod.on(worker)));
    }

    private Risks risks(ClusterView cluster) {
        ClusterLayout layout = ClusterLayout.of(cluster, domain, false);
        return new Risks(layout.endangered().size(), layout.lastingExcess());
    }

    /** Returns the workers or zones in which the cluster's nodes run, each with one of its workers. */
    private Map<String, String> places() {
        return view.all().stream()
                .filter(node -> !node.isolated())
                .flatMap(node -> node.machine().stream())
                .collect(Collectors.toMap(domain::of, worker -> worker, (first, other) -> first, TreeMap::new));
    }

    private int shards() {
        return (int) view.voters().count();
    }
}
