package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Random clusters, failures and programs that stop pods. The same seed gives the same events, with the operator and without it. */
public final class RandomDisruptions {
    public final SharedNamespace namespace;
    public final Workloads workloads;
    public final List<String> story = new ArrayList<>();

    private final Random random;
    private final List<String> workers;
    private final Activities activities;
    private final Set<String> rotated = new HashSet<>();
    /** The programs ask only for replicas, so that a control can finish without an outage. */
    private final boolean onlyReplicas;

    private boolean lateCrash;
    private boolean shortDrains;
    private int unfinished;

    public RandomDisruptions(long seed) {
        // the first numbers of java.util.Random are alike for neighbouring seeds
        random = new Random(new Random(seed).nextLong());
        onlyReplicas = random.nextInt(5) < 2;
        workers = IntStream.range(0, onlyReplicas ? 6 : 4 + random.nextInt(3))
                .mapToObj(i -> "worker-" + i)
                .toList();
        List<Topology> topologies =
                Stream.generate(this::topology).limit(1 + random.nextInt(2)).toList();
        namespace =
                new SharedNamespace(topologies, any(List.of(Flavour.values())), oneIn(3) ? Timing.SLOW : Timing.PROMPT);
        workers.forEach(namespace::addWorker);
        workloads = new Workloads(namespace);
        activities = new Activities(namespace);
        namespace.clusters().forEach(this::populate);
        shuffled(workers.subList(onlyReplicas ? 3 : 0, workers.size())).stream()
                .limit(oneIn(2) ? 0 : 1 + random.nextInt(2))
                .forEach(this::drain);
    }

    /** Returns whether every program has got what it wanted. */
    public boolean finished() {
        return unfinished == 0 && workloads.areComplete();
    }

    /** Returns whether a server crashes after the first request. A faster control may be done by then, and never meet that failure. */
    public boolean hasLateCrash() {
        return lateCrash;
    }

    /** Returns whether a tool may evict the same replica again and again, and so keep it away for longer than it is awaited. */
    public boolean hasShortDrains() {
        return shortDrains;
    }

    public boolean hasNewPassword(WatchedCluster cluster) {
        return rotated.contains(cluster.name);
    }

    private Topology topology() {
        return onlyReplicas
                ? SharedNamespace.pairs(0, 3 + random.nextInt(3), 1, 3 + random.nextInt(3), 2, 3 + random.nextInt(3))
                : mixed();
    }

    /** Primaries have low ordinals or high ones. */
    private Topology mixed() {
        int count = 3 + random.nextInt(2);
        Topology plain = Topology.of(count, oneIn(8) ? 0 : 1, oneIn(6) ? 1 : 0);
        List<String> places = shuffled(workers);
        Map<String, String> machines = new HashMap<>();
        List<List<String>> shards = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            List<String> shard =
                    oneIn(2) ? shuffled(plain.shards().get(i)) : plain.shards().get(i);
            for (int copy = 0; copy < shard.size(); copy++) {
                machines.put(
                        shard.get(copy),
                        places.get((i + copy * (1 + random.nextInt(places.size() - 1))) % places.size()));
            }
            shards.add(shard);
        }
        plain.spares().forEach(spare -> machines.put(spare, any(workers)));
        return new Topology(shards, plain.spares(), machines, Map.of());
    }

    private void populate(WatchedCluster cluster) {
        List<String> pods = cluster.topology.pods();
        int split = pods.size() > 5 && oneIn(3) ? cluster.topology.shards().size() : 0;
        Optional<String> secret = Optional.of(cluster.name + "-login").filter(name -> oneIn(2));
        secret.ifPresent(name -> namespace.kubernetes.putSecret(name, Map.of("password", "old")));
        Workloads.Template template = new Workloads.Template("v1", oneIn(2), secret, false);
        story.add(cluster.topology + ", " + template);
        List<Workloads.StatefulSet> sets = new ArrayList<>();
        if (split > 0) {
            sets.add(statefulSet(cluster.name + "-low", cluster, 0, split, template));
        }
        sets.add(statefulSet(cluster.name, cluster, split, pods.size() - split, template));
        if (oneIn(3)) {
            story.add(cluster.name + " starts slowly");
            pods.forEach(pod -> namespace.pods.scheduler().startsIn(pod, 20));
        }
        boolean sick = oneIn(2);
        if (sick) {
            fail(cluster);
        }
        if (!oneIn(4)) {
            update(cluster, sets, sick);
        }
        if (oneIn(4)) {
            List<String> resized =
                    shuffled(pods.subList(onlyReplicas ? 3 : 0, pods.size())).subList(0, 1 + random.nextInt(2));
            start("VPA for " + resized, activities.resize(resized));
        }
    }

    private Workloads.StatefulSet statefulSet(
            String name, WatchedCluster cluster, int first, int replicas, Workloads.Template template) {
        int partition = oneIn(4) ? random.nextInt(replicas) : 0;
        StatefulSetRules rules = new StatefulSetRules(
                first,
                replicas,
                onlyReplicas ? Math.max(partition, 3 - first) : partition,
                !oneIn(5),
                Optional.of(1 + random.nextInt(3)).filter(most -> oneIn(4)));
        story.add(name + ": " + rules);
        return workloads.add(name, cluster, rules, template);
    }

    /** One server of a shard crashes at each start, or all do. Half of these clusters have no room for the slots of another shard. */
    private void fail(WatchedCluster cluster) {
        List<String> shard = any(cluster.topology.shards());
        List<String> crashing = oneIn(2) ? shard : List.of(any(shard));
        Workloads.Crash how = oneIn(4) ? Workloads.Crash.CONTAINER_STAYS : Workloads.Crash.CONTAINER_ENDS;
        if (oneIn(2)) {
            story.add(cluster.name + " is full");
            cluster.topology.pods().forEach(pod -> cluster.servers.memory(pod, 64 << 20, 65 << 20));
        }
        int delay = oneIn(4) ? random.nextInt(60) : 0;
        lateCrash |= delay > 0;
        start(
                "crash of " + crashing + ", " + how,
                delay,
                Activity.once(() -> crashing.forEach(pod -> workloads.crash(pod, how))));
    }

    private void update(WatchedCluster cluster, List<Workloads.StatefulSet> sets, boolean sick) {
        Workloads.Template first = sets.get(0).first;
        int change = first.secret().isPresent() ? random.nextInt(4) : -1;
        Optional<String> secret = change == 0 ? Optional.of(cluster.name + "-renamed") : first.secret();
        Workloads.Template next = first.next(secret, sick && !oneIn(4));
        Activity update = Activity.once(() -> {
            if (change == 0) {
                namespace.kubernetes.putSecret(secret.orElseThrow(), Map.of("password", "old"));
                // The pods of a second StatefulSet lack its name here, unlike in Kubernetes, so SecretValues ignores
                // its template.
                if (sets.size() == 1) {
                    namespace.kubernetes.removeSecret(first.secret().orElseThrow());
                }
            } else if (change == 1) {
                namespace.kubernetes.putSecret(secret.orElseThrow(), Map.of("password", "new"));
                rotated.add(cluster.name);
            }
            sets.forEach(set -> set.apply(next));
        });
        boolean rollback = change != 0 && change != 1 && !next.cures() && oneIn(4);
        Activity undo = Activity.pause(10 + random.nextInt(50))
                .then(Activity.once(() -> sets.forEach(set -> set.apply(first))));
        start(
                "update of " + cluster.name + " to " + next + (change == 1 ? " with a new password" : "")
                        + (rollback ? ", rolled back" : ""),
                rollback ? update.then(undo) : update);
    }

    private void drain(String worker) {
        switch (random.nextInt(3)) {
            case 0 -> start("drain of " + worker, activities.reboot(worker, random.nextInt(20)));
            case 1 -> {
                shortDrains = true;
                start("short drains of " + worker, activities.drainInAttempts(worker, 10, 20));
            }
            default -> start("scale-down of " + worker, activities.scaleDown(worker));
        }
    }

    private void start(String what, Activity activity) {
        start(what, 10 + random.nextInt(40), activity);
    }

    private void start(String what, int delay, Activity activity) {
        story.add("after " + delay + " s: " + what);
        unfinished++;
        namespace.start(Activity.pause(delay).then(activity).then(Activity.once(() -> unfinished--)));
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private List<String> shuffled(List<String> all) {
        List<String> copy = new ArrayList<>(all);
        Collections.shuffle(copy, random);
        return copy;
    }
}
