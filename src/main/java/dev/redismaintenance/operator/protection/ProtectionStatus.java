package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.ClusterCondition;
import dev.redismaintenance.api.ProtectedClusterStatus.Stalled;
import dev.redismaintenance.api.ProtectedClusterStatus.Worker;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.ManagingOperator;
import dev.redismaintenance.kubernetes.OptedInWorkload;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.ConditionList;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.machine.DrainForecast;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the status of a ProtectedCluster. It is a pure function.
 *
 * @param before the status of the last check
 */
record ProtectionStatus(Optional<ProtectedClusterStatus> before, Instant now) {
    static final String PROTECTED = "Protected";
    static final String DRAINABLE = "Drainable";
    static final String RESILIENT = "Resilient";
    static final String SERVING = "Serving";
    static final int MOST_WORKERS = 10;

    /**
     * A problem that may be temporary makes a condition False only after it has lasted this long. For example, servers
     * disagree about roles for some seconds after a failover. If that lasts longer, it really blocks drains.
     */
    static final Duration PASSING_WAIT = Duration.ofSeconds(25);

    private static final Set<Reason> NEVER_CERTAIN = Set.of(Reason.CountingSlots, Reason.ServerLoading);
    private static final int LONGEST_MESSAGE = 4000;
    private static final Pattern AMOUNT = Pattern.compile("(?<![\\w.-])\\d{1,15}(\\.\\d{1,6})?(?![\\d.])");
    private static final double SAME_AMOUNT = 0.1;

    /**
     * What one check has observed.
     *
     * @param hold whether the webhook or a PodDisruptionBudget refuses evictions until the operator has failed over
     * @param unchecked the reason if no drains were forecast
     * @param manager the Redis operator that manages the cluster. It is looked up only if it affects the result
     * @param swapping whether the placement repair has moved a replica to another shard and has not finished that
     *     change
     * @param serving whether the cluster serves all its slots
     * @param reconnection the next step for servers that have lost contact, if the cluster has no maintenance
     */
    record Findings(
            List<OptedInWorkload> workloads,
            ClusterView view,
            ConditionResult hold,
            List<DrainForecast> forecasts,
            Optional<ConditionResult> unchecked,
            Optional<ManagingOperator> manager,
            Optional<ProtectedClusterStatus.Repair> repair,
            boolean swapping,
            ConditionResult serving,
            Optional<Stalled> stalled,
            Optional<String> reconnection) {

        /**
         * Returns whether a server is loading data or synchronizing. This needs no person's help, however long it
         * takes.
         */
        boolean isCopying() {
            return view.reports()
                    .anyMatch(r -> r.loading()
                            || r.replication().syncing()
                            || !r.replication().replicas().stream().allMatch(ReplicaLink::online));
        }

        /**
         * Returns whether the cluster is healthy and stable. Nothing in such a cluster changes by itself, so a safety
         * check that refuses now will refuse until a person acts.
         */
        boolean isAtRest() {
            return view.agreed()
                    && view.openSlots().isEmpty()
                    && view.uncovered().isEmpty()
                    && view.all().size() == pods().size()
                    && view.all().stream()
                            .allMatch(m -> m.available() && m.inSync() && (m.goodVoter() || m.role() == Role.REPLICA));
        }

        boolean isInMaintenance() {
            return unchecked
                    .filter(why -> why.is(ProtectionReason.MaintenanceRunning))
                    .isPresent();
        }

        boolean isNoCluster() {
            return !forecasts.isEmpty()
                    && forecasts.stream().allMatch(one -> one.outcome() == DrainForecast.Outcome.NO_CLUSTER_NODE);
        }

        /** Returns the pods that have opted in. */
        List<PodFacts> ownPods() {
            return workloads.stream()
                    .flatMap(workload -> workload.pods().stream())
                    .toList();
        }

        List<String> pods() {
            Stream<PodFacts> members = view.pods();
            return Stream.concat(ownPods().stream(), members)
                    .map(PodFacts::name)
                    .distinct()
                    .toList();
        }
    }

    ProtectedClusterStatus of(Findings found) {
        List<Worker> workers = found.forecasts().stream()
                .filter(forecast -> forecast.isHeld() || forecast.outcome() == DrainForecast.Outcome.COPIES)
                .sorted(Comparator.comparing(DrainForecast::outcome).thenComparing(DrainForecast::worker))
                .map(forecast -> worker(forecast, found))
                .toList();
        ConditionResult serving = serving(found);
        List<ClusterCondition> conditions = List.of(
                condition(PROTECTED, protection(found)),
                condition(DRAINABLE, drainable(workers, found, serving)),
                condition(
                        RESILIENT,
                        serving.status() == ConditionStatus.False ? duringOutage(serving) : resilient(found)),
                condition(SERVING, serving));
        return new ProtectedClusterStatus(
                found.view().blind() ? null : (int) found.view().voters().count(),
                found.pods().size(),
                worst(conditions, serving, found.stalled()).orElse(null),
                TimeText.of(now),
                conditions,
                found.workloads().stream().map(OptedInWorkload::record).toList(),
                workers.stream().limit(MOST_WORKERS).toList(),
                workers.size() > MOST_WORKERS ? workers.size() - MOST_WORKERS : null,
                spares(found.view()),
                found.repair().orElse(null),
                found.stalled().orElse(null),
                found.reconnection().map(ConditionList::storable).orElse(null));
    }

    /** An outage comes first, then a stalled maintenance, then a condition that is False, and then one that is Unknown. */
    private static Optional<String> worst(
            List<ClusterCondition> conditions, ConditionResult serving, Optional<Stalled> stalled) {
        if (serving.status() == ConditionStatus.False) {
            return Optional.of(serving.reason());
        }
        List<ConditionStatus> order = List.of(ConditionStatus.False, ConditionStatus.Unknown, ConditionStatus.True);
        return stalled.map(any -> ProtectionReason.MaintenanceStalled.name())
                .or(() -> conditions.stream()
                        .filter(ProtectionStatus::needsAttention)
                        .min(Comparator.comparingInt(condition -> order.indexOf(condition.status())))
                        .map(ClusterCondition::reason));
    }

    private static ConditionResult serving(Findings found) {
        ConditionResult seen = found.serving();
        if (seen.status() == ConditionStatus.Unknown && found.isNoCluster()) {
            return ConditionResult.of(ProtectionReason.NotACluster);
        }
        return found.stalled()
                .map(ProtectionStatus::text)
                .or(() -> found.reconnection().map(next -> "Reconnection: " + next + "."))
                .filter(any -> seen.status() == ConditionStatus.False)
                .map(more -> new ConditionResult(seen.status(), seen.reason(), seen.message() + " " + more))
                .orElse(seen);
    }

    private static String text(Stalled stalled) {
        return "The NodeMaintenance " + stalled.maintenance() + " has stalled with " + stalled.reason()
                + ", and its status has the next step.";
    }

    private static ConditionResult duringOutage(ConditionResult serving) {
        return new ConditionResult(
                ConditionStatus.False,
                serving.reason(),
                "The cluster does not serve all its slots. The condition Serving has the cause and the next step.");
    }

    /** Returns the result for a cluster that is not judged because of its maintenance, if that maintenance has stalled. */
    private static Optional<ConditionResult> duringStall(Findings found, ConditionStatus status) {
        return found.stalled()
                .filter(any -> found.isInMaintenance())
                .map(stalled -> new ConditionResult(status, ProtectionReason.MaintenanceStalled.name(), text(stalled)));
    }

    /**
     * Returns the pods that run an empty primary. A node that does not answer is listed only if the last status listed
     * it, because a failed primary also has no slots once its replica has taken over.
     */
    private List<String> spares(ClusterView view) {
        List<String> earlier = before.map(ProtectedClusterStatus::spares).orElse(List.of());
        return view.all().stream()
                .filter(m -> m.emptyPrimary() && m.pod().isPresent() && (m.reachable() || earlier.contains(m.name())))
                .map(Member::name)
                .sorted()
                .toList();
    }

    /**
     * Judges the condition Resilient. A finding that may be temporary is Unknown at first, and becomes False only if it
     * lasts. For example, the roles in a newly formed cluster are not final yet.
     */
    private ConditionResult resilient(Findings found) {
        if (found.isInMaintenance()) {
            return duringStall(found, ConditionStatus.Unknown)
                    .orElse(found.unchecked().orElseThrow());
        }
        if (found.swapping()) {
            return ConditionResult.of(ProtectionReason.RepairRunning);
        }
        ConditionResult now = ResilienceCheck.of(
                        found.view(),
                        found.manager().map(ManagingOperator::name),
                        found.repair().filter(RepairStatus::proceeds).isPresent())
                .precededBy(ChartAndOperatorWarnings.ofSpares(spares(found.view()), found.manager()));
        boolean mayPass = now.reason().equals(ProtectionReason.CopyMissing.name())
                || !found.view().agreed()
                || !spares(found.view()).isEmpty();
        boolean passes = mayPass && (found.isCopying() || !lasts(lastResilience(), now.reason(), found));
        return passes && now.status() == ConditionStatus.False
                ? new ConditionResult(ConditionStatus.Unknown, now.reason(), now.message())
                : now;
    }

    /**
     * Returns whether a problem has lasted long enough to be reported: the condition is already False, or the previous
     * check found the same reason at least {@link #PASSING_WAIT} ago. The time starts again if a server has restarted
     * since. During a series of drains, each check can meet the same brief problem on another server (measured with 30
     * pods).
     */
    private boolean lasts(Optional<ConditionResult> last, String reason, Findings found) {
        if (last.isEmpty()) {
            return false;
        }
        Instant then = Instant.parse(before.orElseThrow().checkedAt());
        boolean restarted = found.ownPods().stream()
                .flatMap(pod -> pod.reach().started().stream())
                .anyMatch(then::isBefore);
        return last.get().status() == ConditionStatus.False
                || (last.get().reason().equals(reason) && !restarted && !now.isBefore(then.plus(PASSING_WAIT)));
    }

    /** An outage has made the condition False without a look at the copies, so it does not count as an earlier finding. */
    private Optional<ConditionResult> lastResilience() {
        return find(before, RESILIENT)
                .filter(last -> !ServingCheck.isOutage(last.reason()))
                .map(last -> new ConditionResult(last.status(), last.reason(), last.message()));
    }

    /** Reads the workers, because the condition Drainable may have shown an outage in place of their forecasts. */
    private Optional<ConditionResult> lastHold() {
        return before.flatMap(status -> worstHeld(status.workers()))
                .map(last -> new ConditionResult(last.drainable(), last.reason(), last.message()));
    }

    private static Optional<Worker> worstHeld(List<Worker> workers) {
        return workers.stream()
                .filter(worker -> worker.drainable() != ConditionStatus.True)
                .min(Comparator.comparing(worker -> worker.drainable() != ConditionStatus.False));
    }

    static boolean needsAttention(ClusterCondition condition) {
        return condition.status() != ConditionStatus.True
                || condition.reason().equals(ProtectionReason.AnnotationInherited.name())
                || condition.reason().equals(ProtectionReason.AnnotationRemoved.name());
    }

    private static ConditionResult protection(Findings found) {
        if (found.hold().status() == ConditionStatus.False) {
            return found.hold();
        }
        if (found.isNoCluster()) {
            return ConditionResult.of(ProtectionReason.NotACluster);
        }
        Set<String> optedIn = found.ownPods().stream().map(PodFacts::name).collect(Collectors.toSet());
        Optional<String> outsider =
                found.pods().stream().filter(pod -> !optedIn.contains(pod)).min(Comparator.naturalOrder());
        if (outsider.isPresent()) {
            return ConditionResult.of(ProtectionReason.PartlyAnnotated, "Pod " + outsider.get() + " is one of them.");
        }
        if (found.hold().status() != ConditionStatus.True) {
            return found.hold();
        }
        for (OptedInWorkload workload : found.workloads()) {
            if (workload.inherited()) {
                return ConditionResult.of(ProtectionReason.AnnotationInherited, "Its name is " + workload.name() + ".");
            }
            if (!workload.removed().isEmpty()) {
                return ConditionResult.of(
                        ProtectionReason.AnnotationRemoved,
                        workload.name() + " has no valid " + String.join(" and ", workload.removed()) + ".");
            }
        }
        return withDeployments(found);
    }

    /** Adds a caveat if pods belong to a Deployment. Its updates are deletions, for which no data is moved. */
    private static ConditionResult withDeployments(Findings found) {
        boolean deployment = found.ownPods().stream()
                .flatMap(pod -> pod.reach().controller().stream())
                .anyMatch(controller -> controller.kind().equals("Deployment"));
        return deployment && found.hold().reason().equals(ProtectionReason.HeldByWebhook.name())
                ? ConditionResult.of(
                        ProtectionReason.HeldByWebhook,
                        "It treats the updates of a Deployment as deletions, which move no data: use StatefulSets for that.")
                : found.hold();
    }

    /**
     * Judges the condition Drainable. The operator lets a pod go that has nothing left to hand over, so the forecasts alone
     * would call a broken cluster drainable. The condition is therefore True only for a cluster that is seen to serve.
     */
    private static ConditionResult drainable(List<Worker> workers, Findings found, ConditionResult serving) {
        ConditionResult own = duringStall(found, ConditionStatus.False)
                .or(found::unchecked)
                .orElseGet(() -> forecast(workers, found));
        if (own.status() != ConditionStatus.False && serving.status() == ConditionStatus.False) {
            return duringOutage(serving);
        }
        return own.status() == ConditionStatus.True && serving.is(ProtectionReason.ClusterUnread)
                ? new ConditionResult(
                        ConditionStatus.Unknown,
                        serving.reason(),
                        ProtectionReason.ClusterUnread.sentence() + " Check that the operator can reach the pods.")
                : own;
    }

    private static ConditionResult forecast(List<Worker> workers, Findings found) {
        long held = workers.stream()
                .filter(worker -> worker.drainable() != ConditionStatus.True)
                .count();
        Optional<Worker> worst = worstHeld(workers);
        if (worst.isEmpty()) {
            Stream<String> costs = Stream.of("The field status.workers names those whose drain copies data.")
                    .filter(text -> !workers.isEmpty());
            Stream<String> unchecked = Stream.of(
                            "The permissions of the Redis user were not checked, because it may not run ACL DRYRUN.")
                    .filter(text -> !found.view().hasKnownPermissions());
            Optional<String> caveat = ChartAndOperatorWarnings.ofDrains(found.ownPods());
            return ConditionResult.of(
                    ProtectionReason.AllWorkersDrainable,
                    Stream.of(costs, unchecked, caveat.stream())
                            .flatMap(texts -> texts)
                            .toArray(String[]::new));
        }
        String others = held > 1 ? " and " + Plural.of(held - 1, "other worker") : "";
        Worker first = worst.get();
        return new ConditionResult(
                first.drainable(),
                first.reason(),
                "A drain of " + first.name() + others + (first.drainable() == ConditionStatus.False ? " would" : " may")
                        + " be held: " + first.message());
    }

    private Worker worker(DrainForecast forecast, Findings found) {
        Optional<String> earlier = before.stream()
                .flatMap(status -> status.workers().stream())
                .filter(worker -> worker.name().equals(forecast.worker()))
                .map(Worker::message)
                .findFirst();
        String whole = ConditionList.storable(forecast.message());
        String message = whole.length() > LONGEST_MESSAGE
                ? whole.substring(0, whole.offsetByCodePoints(LONGEST_MESSAGE, -1)) + "..."
                : whole;
        return new Worker(
                forecast.worker(),
                status(forecast, found),
                forecast.reason().name(),
                earlier.filter(old -> saysTheSame(old, message)).orElse(message));
    }

    private ConditionStatus status(DrainForecast forecast, Findings found) {
        if (forecast.outcome() != DrainForecast.Outcome.WAITS) {
            return forecast.isHeld() ? ConditionStatus.False : ConditionStatus.True;
        }
        boolean open = NEVER_CERTAIN.contains(forecast.reason()) || found.isCopying();
        boolean certain = forecast.reason() == Reason.GateRefused && found.isAtRest();
        return certain || (!open && lasts(lastHold(), forecast.reason().name(), found))
                ? ConditionStatus.False
                : ConditionStatus.Unknown;
    }

    /**
     * Returns whether two messages are equal apart from small differences in their numbers. Refusals quote amounts of
     * memory, which differ a little at each check.
     */
    static boolean saysTheSame(String one, String other) {
        List<Double> these = amounts(one);
        List<Double> those = amounts(other);
        return commands(one).equals(commands(other))
                && AMOUNT.matcher(one)
                        .replaceAll("0")
                        .equals(AMOUNT.matcher(other).replaceAll("0"))
                && these.size() == those.size()
                && IntStream.range(0, these.size())
                        .allMatch(i -> Math.abs(these.get(i) - those.get(i)) <= these.get(i) * SAME_AMOUNT);
    }

    /**
     * Returns the message from its first kubectl command on. That part is compared exactly, because a number in a
     * command must not be outdated.
     */
    private static String commands(String text) {
        return text.contains("kubectl") ? text.substring(text.indexOf("kubectl")) : "";
    }

    private static List<Double> amounts(String text) {
        return AMOUNT.matcher(text)
                .results()
                .map(found -> Double.valueOf(found.group()))
                .toList();
    }

    private ClusterCondition condition(String type, ConditionResult judgement) {
        String since = find(before, type)
                .filter(last -> last.status() == judgement.status())
                .map(ClusterCondition::lastTransitionTime)
                .orElse(TimeText.of(now));
        return new ClusterCondition(
                type, judgement.status(), since, judgement.reason(), ConditionList.storable(judgement.message()));
    }

    static Optional<ClusterCondition> find(Optional<ProtectedClusterStatus> status, String type) {
        return status.stream()
                .flatMap(all -> all.conditions().stream())
                .filter(condition -> condition.type().equals(type))
                .findFirst();
    }

    /**
     * Returns a warning event for each condition that shows a new problem. There is also one if the operator has newly
     * found that it cannot spread the primaries and replicas without a person's help.
     */
    List<Kubernetes.Event> warnings(ProtectedClusterStatus after) {
        List<Kubernetes.Event> warnings = new ArrayList<>();
        for (ClusterCondition condition : after.conditions()) {
            Optional<ClusterCondition> last = find(before, condition.type());
            boolean known = last.filter(old ->
                            old.status() == condition.status() && old.reason().equals(condition.reason()))
                    .isPresent();
            if (!known && deservesWarning(condition, last)) {
                String occasion = before.map(ProtectedClusterStatus::checkedAt).orElse("");
                warnings.add(eventReason(condition).event(condition.reason() + ": " + condition.message(), occasion));
            }
        }
        RepairStatus.warning(before, after).ifPresent(warnings::add);
        return warnings;
    }

    /**
     * An outage gives one event, although three conditions show it. A cluster that is still being installed gives none. Nor
     * does a stalled maintenance, which has its own event.
     */
    private static boolean deservesWarning(ClusterCondition condition, Optional<ClusterCondition> last) {
        if (condition.type().equals(SERVING)) {
            ConditionStatus was = last.map(ClusterCondition::status).orElse(ConditionStatus.Unknown);
            return condition.status() == ConditionStatus.False
                    && was != ConditionStatus.False
                    && !condition.reason().equals(ProtectionReason.NoPods.name())
                    && (was == ConditionStatus.True || ServingCheck.isOfFormedCluster(condition.reason()));
        }
        return needsAttention(condition)
                && condition.status() != ConditionStatus.Unknown
                && !ServingCheck.isOutage(condition.reason())
                && !condition.reason().equals(ProtectionReason.MaintenanceStalled.name());
    }

    private static EventReason eventReason(ClusterCondition condition) {
        if (condition.type().equals(SERVING)) {
            return EventReason.NotServing;
        }
        if (condition.type().equals(DRAINABLE)) {
            return EventReason.NotDrainable;
        }
        if (condition.type().equals(RESILIENT)) {
            return EventReason.NotResilient;
        }
        return condition.status() == ConditionStatus.True ? EventReason.AnnotationMissing : EventReason.NotProtected;
    }
}
