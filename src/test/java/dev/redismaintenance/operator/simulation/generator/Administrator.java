package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.operator.simulation.world.Activities;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.Owner;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Simulates the administrator who steps in when a case makes no more progress. The administrator follows the advice in
 * the operator's messages, and thereby checks {@link Rule#HOLD_NAMES_WAY_OUT}.
 */
final class Administrator implements Oracle {
    /**
     * The seconds after which the webhook's refusal to evict a primary must mention that its replica has restarted
     * empty. The first refusals only say that a maintenance starts.
     */
    private static final int NAMED_WITHIN = 30;

    private static final String NEXT_CALL = "the next call of the webhook is awaited";
    private static final String NEW_PASSWORD = "ACL SETUSER default";
    private static final Pattern COMMAND = Pattern.compile("kubectl (delete|describe) pod (\\S+) -n cache");
    private static final Pattern NEXT_STEP = Pattern.compile("For the next step, see kubectl describe rnm (\\S+)");
    private static final Pattern MEET = Pattern.compile("on (\\S+): CLUSTER MEET (\\S+)");

    private static final Pattern FORCE = Pattern.compile("CLUSTER FAILOVER (FORCE|TAKEOVER) on ([a-z]+-[0-9]+)");
    private static final Pattern UNREADY = Pattern.compile("not ready or being replaced: ([a-z0-9-]+)");
    private static final Pattern FORGET = Pattern.compile("CLUSTER FORGET ([0-9a-f]{40})");

    private final CaseRun run;
    private final WebhookAnswerLog refusals;
    private final Map<String, Integer> unnamedFor = new HashMap<>();

    Administrator(CaseRun run, WebhookAnswerLog refusals) {
        this.run = run;
        this.refusals = refusals;
    }

    /**
     * Checks the refusals for a primary whose replicas have all restarted empty and run outside the cluster. The
     * refusal must tell the user how to join such a replica to the cluster. If the servers refuse the new password, the
     * refusal must give the command for that first, because no replica could log in to its primary.
     */
    @Override
    public void afterSecond() {
        List<WebhookAnswerLog.Held> all = refusals.held();
        Map<String, Integer> before = Map.copyOf(unnamedFor);
        unnamedFor.clear();
        for (WebhookAnswerLog.Held held : all) {
            TrueCluster cluster = run.clusterOf(held.pod());
            List<String> replicas = cluster.ownsSlots(held.pod())
                    ? cluster.members(cluster.servedBy(held.pod())).stream()
                            .filter(pod -> !pod.equals(held.pod()))
                            .toList()
                    : List.of();
            boolean behind = all.stream().anyMatch(other -> other.since() < held.since())
                    || run.serviced.size() > 1
                    || !run.namespace.pods.labelled().isEmpty();
            if (!run.operatorWasHinderedWithin(1)
                    && !replicas.isEmpty()
                    && replicas.stream().allMatch(cluster::runsOutside)
                    && !cluster.isBroken(held.pod())
                    && podToJoin(held).isEmpty()
                    && !(cluster.hasNewPassword && held.message().contains(NEW_PASSWORD))
                    && run.story.now() - held.last() <= Activities.RETRY
                    && !run.findings.exempts(Exemption.ANOTHER_REQUEST_IS_AHEAD, behind)) {
                unnamedFor.put(held.pod(), before.getOrDefault(held.pod(), 0) + 1);
            }
            if (unnamedFor.getOrDefault(held.pod(), 0) > NAMED_WITHIN) {
                run.findings.violated(
                        Rule.HOLD_NAMES_WAY_OUT,
                        "the hold of " + held.pod() + " does not say how to join " + replicas + ": " + held.message());
            }
        }
    }

    /**
     * Unblocks a stuck test case by following the first advice in the operator's messages. Without any advice, the
     * administrator removes the PodDisruptionBudgets, or else repairs the crashing servers, or else cancels all drains,
     * updates and maintenances.
     */
    void act() {
        List<WebhookAnswerLog.Held> held = refusals.held();
        Optional<String> done =
                held.stream().flatMap(one -> follow(one).stream()).findFirst().or(this::followStatus);
        run.findings.reach(CoverageGoal.PERSON_ENDS_HOLD, done.isPresent());
        boolean budgetRefuses = run.namespace.pods.known().stream()
                .filter(pod -> refusals.isAdmitted(pod) || run.serviced.contains(run.namespace.pods.machineOf(pod)))
                .anyMatch(pod -> !run.namespace.pods.scheduler().budgetsAllow(pod));
        if (done.isEmpty() && !held.isEmpty() && !run.findings.exempts(Exemption.BUDGET_STOPS_DRAIN, budgetRefuses)) {
            if (held.stream().allMatch(this::isBehindFailedCall)) {
                run.story.tell("a person acts: " + NEXT_CALL);
                return;
            }
            run.findings.violated(
                    Rule.HOLD_NAMES_WAY_OUT,
                    "no refusal names a way out: "
                            + held.stream().map(WebhookAnswerLog.Held::message).toList());
        }
        run.story.tell("a person acts: "
                + done.or(this::removeBudgets).or(this::repairServers).orElseGet(this::cancel));
    }

    /**
     * Returns whether a failed call of the webhook hides that a budget blocks a released pod of the same cluster. The
     * next call for that pod shows the budget's refusal.
     */
    private boolean isBehindFailedCall(WebhookAnswerLog.Held held) {
        return run.clusterOf(held.pod()).pods().stream()
                .filter(pod -> !pod.equals(held.pod()) && refusals.lastCallFailed(pod))
                .filter(run.namespace.pods.labelled()::contains)
                .anyMatch(pod -> !run.namespace.pods.scheduler().budgetsAllow(pod));
    }

    /**
     * Returns the text that a user would read: the webhook's refusal, plus the status of the maintenance that the
     * refusal points to.
     */
    private String read(WebhookAnswerLog.Held held) {
        return held.message()
                + NEXT_STEP
                        .matcher(held.message())
                        .results()
                        .findFirst()
                        .flatMap(found -> run.maintenances().stream()
                                .filter(m -> m.getMetadata().getName().equals(found.group(1)))
                                .findFirst())
                        .flatMap(m -> run.namespace.condition(m.getMetadata().getName(), ConditionType.Ready))
                        .map(ready -> "\n" + ready.getMessage())
                        .orElse("");
    }

    private Optional<String> follow(WebhookAnswerLog.Held held) {
        TrueCluster cluster = run.clusterOf(held.pod());
        String message = read(held);
        Optional<String> outside = podToJoin(held);
        if (outside.isPresent()) {
            return outside.flatMap(pod -> join(cluster, pod, message));
        }
        Matcher command = COMMAND.matcher(message);
        if (command.find()) {
            return runCommand(command.group(1), command.group(2)).map(done -> command.group());
        }
        Matcher unready = UNREADY.matcher(message);
        if (unready.find() && run.workloads.crashes(unready.group(1))) {
            return runCommand("describe", unready.group(1)).map(pod -> pod + " is repaired");
        }
        Matcher meet = MEET.matcher(message);
        if (meet.find()) {
            cluster.changes();
            cluster.servers.personMeets(meet.group(1), meet.group(2));
            return Optional.of(meet.group());
        }
        if (message.contains(NEW_PASSWORD)) {
            run.workloads.acceptNewPassword(held.pod());
            return Optional.of("the new password is accepted");
        }
        if (cluster.full && message.toLowerCase(Locale.ROOT).contains("raise maxmemory")) {
            cluster.full = false;
            cluster.pods().forEach(pod -> cluster.servers.memory(pod, 64 << 20, 0));
            return Optional.of("maxmemory is raised");
        }
        if (message.contains("VolumeBound") && message.toLowerCase(Locale.ROOT).contains("add a replica")) {
            // The operator advises adding a replica, but the simulation has no further pod. The administrator therefore
            // cancels all drains, updates and maintenances.
            return Optional.of(cancel());
        }
        if (cluster.volumes == Volumes.LOCAL
                && message.contains("kubectl uncordon " + run.namespace.pods.machineOf(held.pod()))) {
            return Optional.of(cancel());
        }
        return message.contains("PodDisruptionBudget") ? removeBudgets() : Optional.empty();
    }

    /** Does what the status of a maintenance advises. */
    Optional<String> followStatus() {
        return forceFailover().or(this::skipRestore).or(this::acceptPassword).or(this::giveUpSlots);
    }

    /**
     * Follows the operator's advice to give up the keys of a lost node, with {@code CLUSTER FORGET} and
     * {@code --cluster fix}. The administrator does this only if the loss is not the operator's fault, so that the test
     * hides no bug.
     */
    private Optional<String> giveUpSlots() {
        for (NodeMaintenance m : run.maintenances()) {
            Optional<TrueCluster> cluster = Optional.ofNullable(m.getSpec().getPodName())
                    .filter(pod -> run.clusterOf(pod).lostFiles.contains(pod))
                    .map(run::clusterOf);
            Matcher lost = FORGET.matcher(run.namespace
                    .condition(m.getMetadata().getName(), ConditionType.Ready)
                    .map(Condition::getMessage)
                    .filter(message -> message.contains("To give those keys up"))
                    .orElse(""));
            if (cluster.isPresent() && lost.find()) {
                cluster.get().changes();
                cluster.get().servers.personGivesUpSlotsOf(new NodeId(lost.group(1)));
                return Optional.of(lost.group() + ", and --cluster fix");
            }
        }
        return Optional.empty();
    }

    /**
     * Follows the advice in a status to let the servers accept the new password. If the pod that was updated last
     * cannot replicate, the rolling update stops although the webhook refuses nothing. The advice then appears only in
     * the status of that pod's maintenance.
     */
    private Optional<String> acceptPassword() {
        Optional<String> pod = run.maintenances().stream()
                .filter(m -> refusals.held().isEmpty() && m.getSpec().getPodName() != null)
                .filter(m -> run.namespace
                        .condition(m.getMetadata().getName(), ConditionType.Ready)
                        .filter(ready -> ready.getMessage().contains(NEW_PASSWORD))
                        .isPresent())
                .map(m -> m.getSpec().getPodName())
                .findFirst();
        pod.ifPresent(run.workloads::acceptNewPassword);
        return pod.map(any -> "the new password is accepted");
    }

    /** Follows the advice to force a failover, but only in a shard whose primary has lost its files. */
    private Optional<String> forceFailover() {
        Optional<MatchResult> advice = run.maintenances().stream()
                .flatMap(m -> run.namespace.condition(m.getMetadata().getName(), ConditionType.Ready).stream())
                .flatMap(ready -> FORCE.matcher(ready.getMessage()).results())
                .filter(found -> hasLostPrimary(found.group(2)))
                .findFirst();
        advice.ifPresent(found -> {
            TrueCluster cluster = run.clusterOf(found.group(2));
            cluster.changes();
            if (found.group(1).equals("FORCE")) {
                cluster.servers.personForcesFailover(found.group(2));
            } else {
                cluster.servers.personTakesOver(found.group(2));
            }
        });
        return advice.map(MatchResult::group);
    }

    private boolean hasLostPrimary(String replica) {
        TrueCluster cluster = run.clusterOf(replica);
        return cluster.servers
                .primaryOf(replica)
                .filter(cluster.pods()::contains)
                .isEmpty();
    }

    /**
     * Forces a failover to each replica whose primary has lost its files. The servers do not elect a replica that has
     * restarted since its primary was lost. A person has to promote that replica, with or without the operator.
     */
    void promoteOrphanedReplicas() {
        for (TrueCluster cluster : run.withShards()) {
            cluster.pods().stream()
                    .filter(pod -> cluster.servers.up(pod) && cluster.followsLostFiles(pod))
                    .forEach(pod -> {
                        run.story.tell("a person acts: CLUSTER FAILOVER FORCE on " + pod);
                        cluster.changes();
                        cluster.servers.personForcesFailover(pod);
                    });
        }
    }

    /**
     * Follows the operator's advice to end a maintenance without restoring the shards ({@code skipShardsRestore}). So
     * that this hides no bug, the status must name an outside cause: a pod that a scale-down has removed, or a pod that
     * has restarted with outdated files on a hostPath.
     */
    private Optional<String> skipRestore() {
        List<String> causes = Stream.concat(
                        run.namespace.scaledDown.stream(),
                        run.clusters.stream().flatMap(cluster -> cluster.onOldFiles.stream()))
                .toList();
        for (NodeMaintenance m : run.maintenances()) {
            String name = m.getMetadata().getName();
            String message = run.namespace
                    .condition(name, ConditionType.Ready)
                    .map(Condition::getMessage)
                    .orElse("");
            boolean advised =
                    message.contains("skipShardsRestore") && causes.stream().anyMatch(message::contains);
            if (advised
                    && m.getMetadata().getOwnerReferences().isEmpty()
                    && !m.getSpec().isSkipShardsRestore()) {
                m.getStatus().getNodes().forEach(node -> run.clusterOf(node.getPodName()).restoreSkipped = true);
                run.namespace.kubernetes.change(name, spec -> spec.setSkipShardsRestore(true));
                return Optional.of(name + " gets skipShardsRestore");
            }
        }
        return Optional.empty();
    }

    /**
     * Simulates {@code kubectl describe pod} or {@code kubectl delete pod}. The output of {@code describe} shows why a
     * pod crashes, so the administrator then repairs the pod.
     */
    private Optional<String> runCommand(String verb, String pod) {
        TrueCluster cluster = run.clusterOf(pod);
        cluster.changes();
        if (verb.equals("describe")) {
            return Optional.of(pod).filter(run.workloads::repair);
        }
        if (cluster.servers.up(pod) || (cluster.volumes == Volumes.NONE && cluster.hasLastFiles(pod))) {
            run.findings.violated(
                    Rule.HOLD_NAMES_WAY_OUT,
                    "the advice is to delete " + pod + ", which runs or has the last files of its shard");
        }
        run.delete(pod);
        return Optional.of(pod);
    }

    private Optional<String> podToJoin(WebhookAnswerLog.Held held) {
        TrueCluster cluster = run.clusterOf(held.pod());
        String message = read(held);
        return cluster.pods().stream()
                .filter(pod -> !pod.equals(held.pod())
                        && cluster.servers.up(pod)
                        && !cluster.servers.isMember(pod)
                        && message.contains("kubectl exec " + pod + " ")
                        && message.contains("CLUSTER REPLICATE"))
                .findFirst();
    }

    private Optional<String> join(TrueCluster cluster, String pod, String message) {
        Owner owner = new Owner(cluster.watched);
        Optional<String> named = cluster.pods().stream()
                .filter(cluster::ownsSlots)
                .filter(primary -> message.contains(
                        "CLUSTER REPLICATE " + cluster.servers.id(primary).value()))
                .findFirst();
        return named.map(primary -> {
            cluster.changes();
            cluster.shardOf.put(pod, cluster.servedBy(primary));
            run.start(owner.addNode(pod).then(Activity.once(() -> {
                owner.replicate(pod, primary);
                forget(cluster, message);
            })));
            return pod + " is joined";
        });
    }

    private static void forget(TrueCluster cluster, String message) {
        cluster.pods().stream()
                .filter(cluster.servers::up)
                .forEach(pod -> FORGET.matcher(message)
                        .results()
                        .forEach(id -> cluster.servers.personForgets(pod, new NodeId(id.group(1)))));
    }

    private Optional<String> removeBudgets() {
        List<String> names = run.clusters.stream()
                .flatMap(cluster -> cluster.budgets.keySet().stream())
                .toList();
        names.forEach(run.namespace.pods.scheduler()::removeBudget);
        run.clusters.forEach(cluster -> cluster.budgets.clear());
        return Optional.of("the budgets are removed").filter(text -> !names.isEmpty());
    }

    /** Repairs the crashing servers, except in a cluster whose servers have never started. */
    Optional<String> repairServers() {
        List<String> repaired = run.withShards().stream()
                .flatMap(cluster -> cluster.pods().stream())
                .filter(run.workloads::repair)
                .toList();
        repaired.forEach(pod -> run.clusterOf(pod).changes());
        return Optional.of(repaired + " are repaired").filter(text -> !repaired.isEmpty());
    }

    private String cancel() {
        if (refusals.held().isEmpty() && refusals.lastCallFailed()) {
            return NEXT_CALL;
        }
        if (refusals.held().isEmpty() && run.withOperator) {
            run.findings.violated(
                    Rule.EVERYTHING_ENDS, "nothing is held or broken, and nothing moves\n" + run.namespace);
        }
        run.cancelled = true;
        return "the requests are cancelled";
    }
}
