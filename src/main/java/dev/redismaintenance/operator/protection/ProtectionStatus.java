package dev.redismaintenance.operator.protection;

import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.api.ProtectedClusterStatus.ClusterCondition;
import dev.redismaintenance.api.ProtectedClusterStatus.Worker;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.kubernetes.Kubernetes;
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
    static final int MOST_WORKERS = 10;

    /** Servers agree within seconds after a change. A wait that lasts longer holds a drain like a refusal. */
    static final Duration PASSING_WAIT = Duration.ofSeconds(25);

    private static final int LONGEST_MESSAGE = 2000;
    private static final Pattern AMOUNT = Pattern.compile("(?<![\\w.-])\\d{1,15}(\\.\\d{1,6})?(?![\\d.])");
    private static final double SAME_AMOUNT = 0.1;

    /**
     * What one check has observed.
     *
     * @param hold      whether anything holds the pods
     * @param unchecked why there are no forecasts
     */
    record Findings(
            List<OptedInWorkload> workloads,
            ClusterView view,
            Judgement hold,
            List<DrainForecast> forecasts,
            Optional<Judgement> unchecked) {
        boolean isNoCluster() {
            return !forecasts.isEmpty()
                    && forecasts.stream().allMatch(one -> one.outcome() == DrainForecast.Outcome.NO_CLUSTER_NODE);
        }

        List<String> pods() {
            Stream<PodFacts> members = view.all().stream().flatMap(member -> member.pod().stream());
            return Stream.concat(workloads.stream().flatMap(workload -> workload.pods().stream()), members)
                    .map(PodFacts::name)
                    .distinct()
                    .toList();
        }
    }

    ProtectedClusterStatus of(Findings found) {
        List<Worker> workers = found.forecasts().stream()
                .filter(forecast -> forecast.isHeld() || forecast.outcome() == DrainForecast.Outcome.COPIES)
                .sorted(Comparator.comparing(DrainForecast::outcome).thenComparing(DrainForecast::worker))
                .map(this::worker)
                .toList();
        List<ClusterCondition> conditions = List.of(
                condition(PROTECTED, protection(found)),
                condition(DRAINABLE, found.unchecked().orElseGet(() -> drainable(workers))));
        return new ProtectedClusterStatus(
                found.view().blind() ? null : (int) found.view().voters().count(),
                found.pods().size(),
                conditions.stream()
                        .filter(ProtectionStatus::needsAttention)
                        .min(Comparator.comparing(condition -> condition.status() != ConditionStatus.False))
                        .map(ClusterCondition::reason)
                        .orElse(null),
                TimeText.of(now),
                conditions,
                found.workloads().stream()
                        .map(one -> new ProtectedClusterStatus.Workload(
                                one.name(), one.annotatedUid().orElse(null), one.inherited() ? true : null))
                        .toList(),
                workers.stream().limit(MOST_WORKERS).toList(),
                workers.size() > MOST_WORKERS ? workers.size() - MOST_WORKERS : null);
    }

    static boolean needsAttention(ClusterCondition condition) {
        return condition.status() != ConditionStatus.True
                || condition.reason().equals(ProtectionReason.AnnotationInherited.name());
    }

    private static Judgement protection(Findings found) {
        if (found.hold().status() == ConditionStatus.False) {
            return found.hold();
        }
        if (found.isNoCluster()) {
            return Judgement.of(ProtectionReason.NotACluster);
        }
        Set<String> optedIn = found.workloads().stream()
                .flatMap(one -> one.pods().stream())
                .map(PodFacts::name)
                .collect(Collectors.toSet());
        Optional<String> outsider =
                found.pods().stream().filter(pod -> !optedIn.contains(pod)).min(Comparator.naturalOrder());
        if (outsider.isPresent()) {
            return Judgement.of(ProtectionReason.PartlyAnnotated, "Pod " + outsider.get() + " is one of them.");
        }
        return found.workloads().stream()
                .filter(workload -> workload.inherited() && found.hold().status() == ConditionStatus.True)
                .findFirst()
                .map(heir -> Judgement.of(ProtectionReason.AnnotationInherited, "Its name is " + heir.name() + "."))
                .orElse(found.hold());
    }

    private static Judgement drainable(List<Worker> workers) {
        List<Worker> held = workers.stream()
                .filter(worker -> worker.drainable() != ConditionStatus.True)
                .toList();
        Optional<Worker> worst =
                held.stream().min(Comparator.comparing(worker -> worker.drainable() != ConditionStatus.False));
        if (worst.isEmpty()) {
            return workers.isEmpty()
                    ? Judgement.of(ProtectionReason.AllWorkersDrainable)
                    : Judgement.of(
                            ProtectionReason.AllWorkersDrainable,
                            "The field status.workers names those whose drain copies data.");
        }
        String others = held.size() > 1 ? " and " + Plural.of(held.size() - 1L, "other worker") : "";
        Worker first = worst.get();
        return new Judgement(
                first.drainable(),
                first.reason(),
                "A drain of " + first.name() + others + " would be held: " + first.message());
    }

    private Worker worker(DrainForecast forecast) {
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
                status(forecast),
                forecast.reason().name(),
                earlier.filter(old -> saysTheSame(old, message)).orElse(message));
    }

    private ConditionStatus status(DrainForecast forecast) {
        if (forecast.outcome() != DrainForecast.Outcome.WAITS) {
            return forecast.isHeld() ? ConditionStatus.False : ConditionStatus.True;
        }
        boolean lasts = find(before, DRAINABLE)
                .filter(last -> last.status() == ConditionStatus.False
                        || (last.reason().equals(forecast.reason().name())
                                && !now.isBefore(
                                        Instant.parse(last.lastTransitionTime()).plus(PASSING_WAIT))))
                .isPresent();
        return lasts && forecast.reason() != Reason.CountingSlots ? ConditionStatus.False : ConditionStatus.Unknown;
    }

    /** Refusals quote amounts of memory, which differ a little at each check. */
    static boolean saysTheSame(String one, String other) {
        List<Double> these = amounts(one);
        List<Double> those = amounts(other);
        return AMOUNT.matcher(one).replaceAll("0").equals(AMOUNT.matcher(other).replaceAll("0"))
                && these.size() == those.size()
                && IntStream.range(0, these.size())
                        .allMatch(i -> Math.abs(these.get(i) - those.get(i)) <= these.get(i) * SAME_AMOUNT);
    }

    private static List<Double> amounts(String text) {
        return AMOUNT.matcher(text)
                .results()
                .map(found -> Double.valueOf(found.group()))
                .toList();
    }

    private ClusterCondition condition(String type, Judgement judgement) {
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

    /** Returns a warning for each change for the worse. */
    List<Kubernetes.Event> warnings(ProtectedClusterStatus after) {
        List<Kubernetes.Event> warnings = new ArrayList<>();
        for (ClusterCondition condition : after.conditions()) {
            Optional<ClusterCondition> last = find(before, condition.type());
            boolean known = last.filter(old ->
                            old.status() == condition.status() && old.reason().equals(condition.reason()))
                    .isPresent();
            if (!known && needsAttention(condition) && condition.status() != ConditionStatus.Unknown) {
                String occasion = before.map(ProtectedClusterStatus::checkedAt).orElse("");
                warnings.add(eventReason(condition).event(condition.reason() + ": " + condition.message(), occasion));
            }
        }
        return warnings;
    }

    private static EventReason eventReason(ClusterCondition condition) {
        if (condition.type().equals(DRAINABLE)) {
            return EventReason.NotDrainable;
        }
        return condition.status() == ConditionStatus.True ? EventReason.AnnotationMissing : EventReason.NotProtected;
    }
}
