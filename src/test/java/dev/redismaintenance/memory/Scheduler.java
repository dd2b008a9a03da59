package dev.redismaintenance.memory;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Makes evicted pods anew and places them, as their controller and a simple scheduler do: on the machine with the fewest pods that is not
 * cordoned, that their volume lets them run on, and that has none they must not share with.
 */
public final class Scheduler {
    /** Seconds until a pod that fits somewhere runs again. */
    private static final int START = 3;

    private final Pods pods;
    private final Map<String, Integer> evicted = new TreeMap<>();
    private final Map<String, String> bound = new HashMap<>();
    private final Map<String, String> fits = new HashMap<>();
    private final List<String> evictions = new ArrayList<>();
    private final Set<String> spare = new TreeSet<>();
    private int most = Integer.MAX_VALUE;
    private int budget = Integer.MAX_VALUE;

    Scheduler(Pods pods) {
        this.pods = pods;
    }

    /** Its volume is on this machine only. */
    public void bind(String pod, String machine) {
        bound.put(pod, machine);
    }

    /** So many pods fit on a machine. */
    public void atMost(int perMachine) {
        most = perMachine;
    }

    /** So many pods may be unavailable at a time, as a PodDisruptionBudget says. */
    public void budget(int unavailable) {
        budget = unavailable;
    }

    /** A machine without pods. */
    public void add(String machine) {
        spare.add(machine);
    }

    boolean added(String machine) {
        return spare.contains(machine);
    }

    /** It turns out that it can run on this machine only, though nothing told so. */
    public void fitsOnly(String pod, String machine) {
        fits.put(pod, machine);
    }

    /** Every pod that was evicted or deleted, in this order. */
    public List<String> evictions() {
        return List.copyOf(evictions);
    }

    public boolean allows() {
        return pods.known().stream()
                        .filter(pod -> pods.find(pod).filter(p -> p.ready()).isEmpty())
                        .count()
                < budget;
    }

    /** The operator does; what must never happen fails. */
    public void evictUnneeded(String pod) {
        if (pods.needed(pod)) {
            throw new AssertionError("pod " + pod + " is evicted, and is needed\n" + pods.placement());
        }
        evict(pod);
    }

    public void evict(String pod) {
        evictions.add(pod);
        pods.delete(pod);
        evicted.put(pod, START);
    }

    boolean pending(String pod) {
        return evicted.containsKey(pod);
    }

    public boolean stuck(String pod) {
        return pending(pod) && place(pod).isEmpty();
    }

    /** Where it would be placed if its machine were cordoned. */
    public Optional<String> elsewhere(String pod) {
        return open(pod).filter(machine -> !machine.equals(pods.machineOf(pod))).findFirst();
    }

    public boolean isBound(String pod) {
        return bound.containsKey(pod);
    }

    /** A second passes. */
    public void tick() {
        for (String pod : List.copyOf(evicted.keySet())) {
            Optional<String> machine = place(pod);
            if (machine.isPresent() && evicted.merge(pod, -1, Integer::sum) <= 0) {
                evicted.remove(pod);
                pods.place(pod, machine.get());
            }
        }
    }

    private Optional<String> place(String pod) {
        return open(pod)
                .filter(machine -> fits.getOrDefault(pod, machine).equals(machine))
                .min(Comparator.comparing((String machine) -> on(machine)).thenComparing(machine -> machine));
    }

    private Stream<String> open(String pod) {
        Set<String> all = new TreeSet<>(pods.machines());
        all.addAll(spare);
        return all.stream()
                .filter(machine -> !pods.cordoned(machine)
                        && bound.getOrDefault(pod, machine).equals(machine)
                        && (on(machine) < most || (machine.equals(pods.machineOf(pod)) && !pending(pod))));
    }

    private long on(String machine) {
        return pods.known().stream()
                .filter(pod ->
                        !pending(pod) && pods.exists(pod) && pods.machineOf(pod).equals(machine))
                .count();
    }
}
