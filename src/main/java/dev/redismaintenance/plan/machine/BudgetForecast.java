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
 * Predicts whether PodDisruptionBudgets will block the drain of a worker. This is a pure function.
 *
 * <p>An evicted pod that cannot start on another worker counts against the budget for the whole drain. That pod may
 * also keep the other evicted pods from starting: an ordered StatefulSet waits for the pod, and a pod of Bitnami's
 * charts waits for its DNS name. The budget must then allow all pods of the worker to be unavailable at once.
 *
 * @param pods the Redis pods of the namespace, on all workers
 * @param budgets the budgets that the API server applies when these pods are evicted
 */
public record BudgetForecast(List<PodFacts> pods, List<DisruptionBudget> budgets) {
    /**
     * Returns the pods for which the caller has to check whether they can start on another worker. A pod that cannot
     * start uses up its PodDisruptionBudget for the whole drain. That matters only if the budget does not allow all
     * pods of the worker to be down at once. One pod of each controller is enough.
     */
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
     * Returns how the budgets would block the drain, or empty if they would not.
     *
     * @param own the names of the pods whose budgets are checked
     * @param stuck the names of the pods from {@link #toReschedule} that cannot start on another worker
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

    /** Leaves out pending and terminating pods, because the API server evicts them without checking a budget. */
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
        // Kubernetes evicts an unready pod as long as the budget has as many healthy pods as it demands
        boolean unreadyMayBeEvicted = budget.evictsUnready() || counts.healthy() >= counts.desired();
        if (ready.isEmpty() ? unreadyMayBeEvicted : counts.allowed() >= atOnce) {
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

    /** Returns why the budget allows no eviction even if all its pods are healthy, and how to fix that. */
    private static Optional<String> defect(DisruptionBudget budget, DisruptionBudget.Counts counts) {
        String fix =
                ". Let its selector match only the pods of the servers, also in its chart or manifest: kubectl edit pdb "
                        + ShellText.quote(budget.name()) + " -n " + budget.namespace();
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

    /**
     * Returns the command that switches off the budget of valkey-operator. That operator offers only a budget of one
     * pod, or no budget.
     */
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
