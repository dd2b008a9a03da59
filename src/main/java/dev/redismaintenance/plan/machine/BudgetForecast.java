package dev.redismaintenance.plan.machine;

import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.plan.Reason;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Foresees what PodDisruptionBudgets do to the drain of a worker. This is a pure function.
 *
 * <p>An evicted pod that cannot start elsewhere uses the budget up for good. It may keep the others from starting too: an ordered
 * StatefulSet waits for it, and a pod of Bitnami's charts for its DNS name. So the budget must then allow all pods of the worker at once.
 *
 * @param pods those of the namespace's servers, on all workers
 * @param budgets those that the API server applies when these pods are evicted
 */
public record BudgetForecast(List<PodFacts> pods, List<DisruptionBudget> budgets) {
    /** Returns the pods of the worker for which it matters whether they can start elsewhere: one of each controller. */
    public List<PodFacts> toReschedule(String worker) {
        return List.copyOf(budgets.stream()
                .filter(budget -> !budget.closed()
                        && budget.counts()
                                .filter(c -> c.allowed() < ready(budget, worker).size())
                                .isPresent())
                .flatMap(budget -> ready(budget, worker).stream())
                .collect(Collectors.toMap(
                        pod -> pod.reach().controller(), pod -> pod, (first, other) -> first, LinkedHashMap::new))
                .values());
    }

    /**
     * Returns empty if no budget holds the drain up.
     *
     * @param own the pods whose budgets count
     * @param stuck those of {@link #toReschedule} that cannot start elsewhere
     */
    public Optional<DrainForecast> of(String worker, Set<String> own, Set<String> stuck) {
        List<PodFacts> leaving =
                on(worker).filter(pod -> own.contains(pod.name())).toList();
        Stream<DrainForecast> overlaps = leaving.stream().flatMap(pod -> overlap(worker, pod).stream());
        Stream<DrainForecast> limits = budgets.stream()
                .filter(budget ->
                        !budget.closed() && leaving.stream().map(PodFacts::name).anyMatch(budget.pods()::contains))
                .flatMap(budget -> limit(worker, budget, stuck).stream());
        return Stream.concat(overlaps, limits).min(Comparator.comparing(DrainForecast::outcome));
    }

    /** The API server asks no budget about a pod that is pending or terminating. */
    private Stream<PodFacts> on(String worker) {
        return pods.stream().filter(pod -> pod.isOn(worker) && pod.running() && !pod.terminating());
    }

    private List<PodFacts> ready(DisruptionBudget budget, String worker) {
        return on(worker)
                .filter(pod -> budget.pods().contains(pod.name())
                        && pod.ready()
                        && pod.sideCars().isEmpty())
                .toList();
    }

    private Optional<DrainForecast> overlap(String worker, PodFacts pod) {
        List<DisruptionBudget> all = budgets.stream()
                .filter(budget -> budget.pods().contains(pod.name()))
                .sorted(Comparator.comparing(DisruptionBudget::closed)
                        .thenComparing(budget -> budget.owner().isPresent())
                        .thenComparing(DisruptionBudget::name))
                .toList();
        if (all.size() < 2) {
            return Optional.empty();
        }
        DisruptionBudget surplus = all.get(0);
        String fix = surplus.owner()
                .map(owner -> "Switch " + surplus.name() + " off in " + owner
                        + withoutOwnBudget(surplus).map(how -> ": " + how).orElse(""))
                .orElse("Keep one of them: kubectl delete pdb " + ShellText.quote(surplus.name()) + " -n "
                        + surplus.namespace());
        return Optional.of(new DrainForecast(
                worker,
                DrainForecast.Outcome.REFUSED,
                Reason.BudgetsOverlap,
                "the PodDisruptionBudgets "
                        + Plural.some(all.stream().map(DisruptionBudget::name).toList()) + " select pod " + pod.name()
                        + ", and Kubernetes evicts no pod that has several. " + fix));
    }

    private Optional<DrainForecast> limit(String worker, DisruptionBudget budget, Set<String> stuck) {
        String subject = "the PodDisruptionBudget " + budget.name();
        if (budget.counts().isEmpty()) {
            return Optional.of(new DrainForecast(
                    worker, DrainForecast.Outcome.WAITS, Reason.BudgetTooSmall, subject + " has no status yet"));
        }
        DisruptionBudget.Counts counts = budget.counts().get();
        List<PodFacts> ready = ready(budget, worker);
        Optional<String> bound =
                ready.stream().map(PodFacts::name).filter(stuck::contains).findFirst();
        int atOnce = bound.isPresent() ? ready.size() : Math.min(1, ready.size());
        // an unready pod goes while the budget has the healthy pods that it demands
        boolean unreadyGo = budget.evictsUnready() || counts.healthy() >= counts.desired();
        if (ready.isEmpty() ? unreadyGo : counts.allowed() >= atOnce) {
            return Optional.empty();
        }
        Optional<String> defect = defect(budget, counts).filter(why -> !ready.isEmpty());
        if (defect.isPresent()) {
            return defect.map(why -> new DrainForecast(
                    worker,
                    DrainForecast.Outcome.REFUSED,
                    Reason.BudgetTooSmall,
                    subject + " allows no eviction, because " + why));
        }
        int whenHealthy = Math.max(0, counts.expected() - counts.desired());
        String cause = subject + " allows " + Plural.of(whenHealthy, "unavailable pod")
                + (counts.unhealthy() > 0 ? ", and has " + counts.unhealthy() + " already" : "")
                + bound.map(pod -> ". It has " + Plural.of(atOnce, "pod") + " on this worker, and " + pod
                                + " cannot start on another one")
                        .orElse("");
        int needed = Math.max(counts.unhealthy() + atOnce, bound.isPresent() ? mostOnOneWorker(budget) : 1);
        return Optional.of(new DrainForecast(
                worker,
                whenHealthy < atOnce ? DrainForecast.Outcome.REFUSED : DrainForecast.Outcome.WAITS,
                Reason.BudgetTooSmall,
                cause + ". " + raise(budget, needed)));
    }

    /** Returns why the budget allows nothing however healthy its pods are, with the next step. */
    private static Optional<String> defect(DisruptionBudget budget, DisruptionBudget.Counts counts) {
        String fix =
                ". Let its selector match only the pods of the servers, or give minAvailable as a number of pods, also in its "
                        + "chart or manifest: kubectl edit pdb " + ShellText.quote(budget.name()) + " -n "
                        + budget.namespace();
        boolean expectsNone = counts.expected() == 0 && counts.healthy() > 0;
        return counts.failure()
                .map(message -> "Kubernetes cannot count its pods (SyncFailed: " + message + ")")
                .or(() -> Optional.of("it expects no pod: its pods have no controller that tells their number")
                        .filter(why -> expectsNone))
                .map(why -> why + fix);
    }

    private int mostOnOneWorker(DisruptionBudget budget) {
        return pods.stream()
                .filter(pod -> budget.pods().contains(pod.name()))
                .flatMap(pod -> pod.kubernetesNode().stream())
                .collect(Collectors.groupingBy(worker -> worker, Collectors.counting()))
                .values()
                .stream()
                .mapToInt(Long::intValue)
                .max()
                .orElse(1);
    }

    private static String raise(DisruptionBudget budget, int needed) {
        String set = "Set maxUnavailable to " + needed;
        return withoutOwnBudget(budget)
                .map(how ->
                        "Its operator cannot set maxUnavailable to " + needed + ", so switch the budget off: " + how)
                .or(() -> budget.owner().map(owner -> set + " in " + owner + ", which owns the budget"))
                .orElse(set + ", also in the chart or manifest of the budget: "
                        + ShellText.patch(
                                budget.namespace(),
                                "pdb",
                                budget.name(),
                                "{\"minAvailable\":null,\"maxUnavailable\":" + needed + "}"));
    }

    /** valkey-operator has a budget of one pod, or none. */
    private static Optional<String> withoutOwnBudget(DisruptionBudget budget) {
        return budget.owner()
                .filter(owner -> owner.kind().equals("ValkeyCluster"))
                .map(owner -> ShellText.patch(
                        budget.namespace(),
                        "valkeycluster",
                        owner.name(),
                        "{\"podDisruptionBudget\":{\"mode\":\"Disabled\"}}"));
    }
}
