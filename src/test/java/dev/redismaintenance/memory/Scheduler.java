package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.pod.DisruptionBudget;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Recreates and schedules evicted pods. It chooses the worker with the fewest pods that is not cordoned and that the pod's volume and
 * anti-affinity allow.
 */
public final class Scheduler {
    /** Seconds until a pod that fits somewhere runs again. */
    private static final int START_SECONDS = 3;

    private final Pods pods;
    private final Map<String, Integer> evicted = new TreeMap<>();
    private final Map<String, Integer> stopping = new TreeMap<>();
    private final Map<String, Integer> probed = new TreeMap<>();
    private final Map<String, String> bound = new HashMap<>();
    private final Map<String, String> fits = new HashMap<>();
    private final Map<String, String> preferred = new HashMap<>();
    private final Map<String, List<String>> apart = new HashMap<>();
    private final Map<String, Integer> startSeconds = new HashMap<>();
    private final List<String> evictions = new ArrayList<>();
    private final Set<String> emptyMachines = new TreeSet<>();
    private int maxPodsPerMachine = Integer.MAX_VALUE;
    private int budget = Integer.MAX_VALUE;
    private int graceSeconds;
    private int probeSeconds;
    private Optional<Random> chance = Optional.empty();

    private final Map<String, Budget> budgets = new TreeMap<>();

    private final Set<String> unsynced = new TreeSet<>();
    private Consumer<String> beforeEviction = pod -> {};

    private record Budget(Set<String> pods, int maxUnavailable) {}

    Scheduler(Pods pods) {
        this.pods = pods;
    }

    /** Gives the pod a local volume on this worker. */
    public void bind(String pod, String machine) {
        bound.put(pod, machine);
    }

    /** Sets how many seconds this pod needs to start whenever it is recreated. */
    public void startsIn(String pod, int seconds) {
        startSeconds.put(pod, seconds);
    }

    /** Sets how many seconds after the start of its server a new pod becomes ready. */
    public void readyAfter(int seconds) {
        probeSeconds = seconds;
    }

    /** Sets for how many seconds an evicted pod is terminating. Its server keeps running during that time. */
    public void gracePeriod(int seconds) {
        graceSeconds = seconds;
    }

    /** Pods go to any worker that can take them, as when other workloads outweigh the preferred anti-affinity. */
    public void placeAtRandom(Random random) {
        chance = Optional.of(random);
    }

    /** The next time that the pod is recreated, it starts on this worker if the worker can take it. */
    public void preferOnce(String pod, String machine) {
        preferred.put(pod, machine);
    }

    /** Gives the pods a preferred anti-affinity to each other. */
    public void keepApart(List<String> group) {
        group.forEach(pod -> apart.put(pod, group));
    }

    /** Limits the number of pods on each worker. */
    public void atMost(int perMachine) {
        maxPodsPerMachine = perMachine;
    }

    /** Limits the number of unavailable pods, like a PodDisruptionBudget. */
    public void budget(int unavailable) {
        budget = unavailable;
    }

    /** Adds a PodDisruptionBudget that drains have to keep. */
    public void addBudget(String name, List<String> selected, int maxUnavailable) {
        budgets.put(name, new Budget(Set.copyOf(selected), maxUnavailable));
    }

    public void changeBudget(String name, int maxUnavailable) {
        budgets.compute(name, (same, before) -> new Budget(before.pods(), maxUnavailable));
    }

    /**
     * Gives the budget the condition SyncFailed, so that the budget allows no disruption. That happens when a budget
     * also selects a pod whose controller has no scale subresource.
     */
    public void failSync(String name) {
        unsynced.add(name);
    }

    /** The listener sees each pod that is evicted or deleted, while it still runs. */
    public void beforeEviction(Consumer<String> listener) {
        beforeEviction = listener;
    }

    public void removeBudget(String name) {
        budgets.remove(name);
    }

    public List<DisruptionBudget> budgets(String namespace) {
        return budgets.entrySet().stream()
                .map(e -> new DisruptionBudget(
                        namespace,
                        e.getKey(),
                        e.getValue().pods(),
                        false,
                        Optional.of(counts(e.getKey())),
                        false,
                        Optional.empty()))
                .toList();
    }

    private DisruptionBudget.Counts counts(String name) {
        Budget one = budgets.get(name);
        int healthy = (int) one.pods().stream().filter(this::isHealthy).count();
        int desired = Math.max(0, one.pods().size() - one.maxUnavailable());
        Optional<String> failure = Optional.of("jobs.batch does not implement the scale subresource")
                .filter(text -> unsynced.contains(name));
        return new DisruptionBudget.Counts(
                one.pods().size(), healthy, desired, failure.isPresent() ? 0 : Math.max(0, healthy - desired), failure);
    }

    private boolean isHealthy(String pod) {
        return pods.find(pod)
                .filter(facts -> facts.ready() && !facts.terminating())
                .isPresent();
    }

    /** Returns whether the budgets let the pod go, by the rules of {@code eviction.go}. */
    public boolean budgetsAllow(String pod) {
        List<String> own = budgets.keySet().stream()
                .filter(name -> budgets.get(name).pods().contains(pod))
                .toList();
        boolean pending = pods.find(pod).filter(facts -> facts.running()).isEmpty();
        return pending || own.isEmpty() || (own.size() == 1 && allows(own.get(0), isHealthy(pod)));
    }

    /**
     * Returns whether the PodDisruptionBudget allows the eviction. An unhealthy pod can go if enough other pods are
     * healthy. That holds even for a budget with the condition SyncFailed, because Kubernetes then keeps its last
     * counts, and sets only {@code disruptionsAllowed} to 0 ({@code failSafe}).
     */
    private boolean allows(String budget, boolean healthy) {
        DisruptionBudget.Counts counts = counts(budget);
        return healthy ? counts.allowed() >= 1 : counts.healthy() >= counts.desired();
    }

    /** Adds a worker without pods. */
    public void add(String machine) {
        emptyMachines.add(machine);
    }

    boolean added(String machine) {
        return emptyMachines.contains(machine);
    }

    /** Restricts the pod to this worker in a way that the operator cannot predict. */
    public void fitsOnly(String pod, String machine) {
        fits.put(pod, machine);
    }

    /** Returns the evicted and deleted pods in order. */
    public List<String> evictions() {
        return List.copyOf(evictions);
    }

    public boolean allows() {
        return pods.known().stream()
                        .filter(pod -> pods.find(pod).filter(p -> p.ready()).isEmpty())
                        .count()
                < budget;
    }

    /** Evicts a pod for the operator. Fails the test if the cluster still needs the pod. */
    public void evictUnneeded(String pod) {
        if (pods.needed(pod)) {
            throw new AssertionError("pod " + pod + " is evicted, and is needed\n" + pods.placement());
        }
        evict(pod);
    }

    public void evict(String pod) {
        beforeEviction.accept(pod);
        evictions.add(pod);
        if (graceSeconds > 0) {
            pods.terminating(pod);
            stopping.putIfAbsent(pod, graceSeconds);
        } else {
            remove(pod);
        }
    }

    private void remove(String pod) {
        stopping.remove(pod);
        pods.delete(pod);
        evicted.put(pod, startSeconds.getOrDefault(pod, START_SECONDS));
    }

    /** Deletes a pod that is not recreated, as in a scale-down. */
    public void removeForGood(String pod) {
        pods.delete(pod);
        List.of(evicted, stopping, probed).forEach(timers -> timers.remove(pod));
    }

    boolean pending(String pod) {
        return evicted.containsKey(pod);
    }

    public boolean stuck(String pod) {
        return pending(pod) && place(pod).isEmpty();
    }

    /** Returns another worker that could take the pod if the pod's present worker were cordoned. */
    public Optional<String> elsewhere(String pod) {
        return eligibleMachines(pod)
                .filter(machine -> !machine.equals(pods.machineOf(pod)))
                .findFirst();
    }

    /**
     * Returns the cordoned workers that could take this pending pod after an uncordon. The list is empty if another
     * worker can take the pod now.
     */
    public List<String> awaitedWorkers(String pod) {
        return Stream.concat(pods.machines().stream(), emptyMachines.stream())
                .distinct()
                .filter(machine -> stuck(pod)
                        && pods.cordoned(machine)
                        && bound.getOrDefault(pod, machine).equals(machine))
                .toList();
    }

    public boolean isBound(String pod) {
        return bound.containsKey(pod);
    }

    /** Advances the time by one second. */
    public void tick() {
        probed.replaceAll((pod, seconds) -> seconds - 1);
        probed.keySet().stream().filter(pod -> probed.get(pod) == 0).forEach(pods::becomeReady);
        probed.values().removeIf(seconds -> seconds == 0);
        for (String pod : List.copyOf(evicted.keySet())) {
            Optional<String> machine = place(pod);
            if (machine.isPresent() && evicted.merge(pod, -1, Integer::sum) <= 0) {
                evicted.remove(pod);
                String chosen = chance.map(random -> anyMachine(pod, random)).orElse(machine.get());
                Optional<String> wished = Optional.ofNullable(preferred.remove(pod));
                pods.place(
                        pod,
                        wished.filter(eligibleMachines(pod).toList()::contains).orElse(chosen));
                awaitProbe(pod);
            }
        }
        stopping.replaceAll((pod, seconds) -> seconds - 1);
        List.copyOf(stopping.keySet()).stream()
                .filter(pod -> stopping.get(pod) == 0)
                .forEach(this::remove);
    }

    private void awaitProbe(String pod) {
        if (probeSeconds > 0) {
            pods.notReady(pod);
            probed.put(pod, probeSeconds);
        }
    }

    private String anyMachine(String pod, Random random) {
        List<String> machines = eligibleMachines(pod).toList();
        return machines.get(random.nextInt(machines.size()));
    }

    private Optional<String> place(String pod) {
        return eligibleMachines(pod)
                .filter(machine -> fits.getOrDefault(pod, machine).equals(machine))
                .min(Comparator.comparing((String machine) -> repels(machine, pod))
                        .thenComparingLong(this::podsOn)
                        .thenComparing(machine -> machine));
    }

    private boolean repels(String machine, String pod) {
        return apart.getOrDefault(pod, List.of()).stream()
                .anyMatch(other -> !pending(other) && pods.machineOf(other).equals(machine));
    }

    private Stream<String> eligibleMachines(String pod) {
        Set<String> all = new TreeSet<>(pods.machines());
        all.addAll(emptyMachines);
        return all.stream()
                .filter(machine -> !pods.cordoned(machine)
                        && bound.getOrDefault(pod, machine).equals(machine)
                        && (podsOn(machine) < maxPodsPerMachine
                                || (machine.equals(pods.machineOf(pod)) && !pending(pod))));
    }

    private long podsOn(String machine) {
        return pods.known().stream()
                .filter(pod ->
                        !pending(pod) && pods.exists(pod) && pods.machineOf(pod).equals(machine))
                .count();
    }
}
