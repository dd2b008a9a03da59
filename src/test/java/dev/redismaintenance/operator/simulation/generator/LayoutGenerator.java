package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Scheduler;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.operator.simulation.world.Activity;
import dev.redismaintenance.operator.simulation.world.OperatorPods;
import dev.redismaintenance.operator.simulation.world.SimulatedNamespace;
import dev.redismaintenance.operator.simulation.world.SimulatedStatefulSets;
import dev.redismaintenance.operator.simulation.world.WatchedCluster;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Generates the random workers and clusters of a case, with their volumes, PodDisruptionBudgets and lasting defects.
 */
final class LayoutGenerator {
    private final RandomChoices dice;
    private final List<String> workers;

    /** If true, half of the clusters get their pods on random workers, so that their placement needs a repair. */
    private final boolean careless;

    private LayoutGenerator(RandomChoices dice, boolean careless) {
        this.dice = dice;
        this.careless = careless;
        workers = IntStream.range(0, dice.any(List.of(3, 3, 3, 4, 4, 5, 6)))
                .mapToObj(i -> "worker-" + i)
                .toList();
    }

    static CaseRun draw(RandomChoices dice, boolean careless) {
        return new LayoutGenerator(dice, careless).draw();
    }

    private CaseRun draw() {
        List<Topology> topologies = new ArrayList<>(
                Stream.generate(this::topology).limit(dice.oneIn(6) ? 2 : 1).toList());
        if (dice.oneIn(8)) {
            topologies.add(Topology.of(0, 0, 0));
        }
        Flavour flavour = dice.any(List.of(Flavour.values()));
        Timing timing = dice.oneIn(3) ? Timing.SLOW : Timing.PROMPT;
        CaseRun run = new CaseRun(new SimulatedNamespace(topologies, flavour, timing), workers);
        run.story.tell(flavour + ", " + timing + ", " + workers.size() + " workers");
        kubernetes(run, dice.part());
        operators(run, dice.part());
        for (WatchedCluster cluster : run.namespace.clusters()) {
            if (cluster.topology.shards().isEmpty()) {
                neverStarted(run, cluster);
            } else {
                populate(run, cluster, dice.part());
            }
        }
        return run;
    }

    /** Most clusters have one replica for each shard, on another worker. */
    private Topology topology() {
        boolean regular = !dice.oneIn(3);
        List<Integer> replicas = Stream.generate(() -> regular ? 1 : dice.any(List.of(0, 1, 1, 2)))
                .limit(dice.oneIn(5) ? 4 : 3)
                .toList();
        Topology plain = Topology.of(replicas, dice.oneIn(5) ? 1 : 0);
        boolean spread = careless ? dice.oneIn(2) : regular || !dice.oneIn(3);
        List<String> places = dice.shuffled(workers);
        Map<String, String> machines = new HashMap<>();
        List<List<String>> shards = new ArrayList<>();
        int step = dice.between(1, places.size() - 1);
        for (List<String> pods : plain.shards()) {
            List<String> shard = dice.oneIn(3) ? dice.shuffled(pods) : pods;
            for (int copy = 0; copy < shard.size(); copy++) {
                machines.put(
                        shard.get(copy),
                        spread ? places.get((shards.size() + copy * step) % places.size()) : dice.any(places));
            }
            shards.add(shard);
        }
        plain.spares().forEach(spare -> machines.put(spare, dice.any(workers)));
        return new Topology(shards, plain.spares(), machines, Map.of());
    }

    private void kubernetes(CaseRun run, RandomChoices own) {
        Scheduler scheduler = run.namespace.pods.scheduler();
        int grace = own.oneIn(2) ? 0 : own.between(1, 12);
        int probe = own.oneIn(2) ? 0 : own.between(1, 5);
        boolean anywhere = own.oneIn(3);
        boolean zones = own.oneIn(5);
        scheduler.gracePeriod(grace);
        scheduler.readyAfter(probe);
        if (anywhere) {
            scheduler.placeAtRandom(own.random());
        }
        if (zones) {
            IntStream.range(0, workers.size()).forEach(i -> run.namespace.pods.zone(workers.get(i), "zone-" + i % 3));
        }
        run.story.tell("pods stop in " + grace + " s, and are ready after " + probe + " s; placed at random: "
                + anywhere + "; zones: " + zones);
    }

    private static void operators(CaseRun run, RandomChoices own) {
        OperatorPods operators = run.namespace.operators;
        int replicas = own.oneIn(4) ? 2 : 1;
        int lag = own.oneIn(3) ? own.between(1, 3) : 0;
        run.failsOpen = !own.oneIn(5);
        boolean flaky = run.failsOpen && own.oneIn(5);
        Random calls = own.random();
        operators.replicas(replicas);
        run.namespace.start(Activity.once(() -> operators.get(replicas - 1).lag(lag)));
        if (run.failsOpen) {
            operators.failOpen(() -> flaky && calls.nextInt(5) == 0);
        }
        run.story.tell(replicas + " operator pods, one lags by " + lag + " s; the webhook fails open: " + run.failsOpen
                + "; calls fail: " + flaky);
    }

    private void neverStarted(CaseRun run, WatchedCluster watched) {
        TrueCluster cluster = run.add(watched, Volumes.NONE);
        cluster.statefulSets.add(
                run.workloads.addNeverStarted(watched, dice.shuffled(workers).subList(0, 3)));
        run.story.tell("no server of " + cluster.name + " has ever started");
    }

    private static void populate(CaseRun run, WatchedCluster watched, RandomChoices own) {
        TrueCluster cluster = run.add(
                watched,
                own.any(List.of(
                        Volumes.NONE,
                        Volumes.NONE,
                        Volumes.MOVABLE,
                        Volumes.MOVABLE,
                        Volumes.MOVABLE,
                        Volumes.LOCAL,
                        Volumes.LOCAL,
                        Volumes.LOCAL,
                        Volumes.HOST_PATH)));
        run.story.tell(cluster.name + " has the volumes " + cluster.volumes);
        List<String> pods = cluster.pods();
        pods.forEach(cluster::giveVolume);
        int start = own.oneIn(6) ? 20 : own.between(1, 3);
        pods.forEach(pod -> run.namespace.pods.scheduler().startsIn(pod, start));
        Optional<String> secret = Optional.of(cluster.name + "-login").filter(name -> own.oneIn(3));
        secret.ifPresent(name -> run.namespace.kubernetes.putSecret(name, Map.of("password", "old")));
        SimulatedStatefulSets.Template template = new SimulatedStatefulSets.Template("v1", own.oneIn(3), secret, false);
        // Split the cluster into two StatefulSets only if the main webhook fails closed. Otherwise the operator relies
        // on a second webhook configuration that selects pods by their StatefulSet's name. That would miss the
        // simulated pods of the second StatefulSet, which are named after the cluster.
        int split = !run.failsOpen && pods.size() > 5 && own.oneIn(2) ? 3 : 0;
        if (split > 0) {
            statefulSet(run, cluster, cluster.name + "-low", rules(own, 0, split), template);
        }
        statefulSet(run, cluster, cluster.name, rules(own, split, pods.size() - split), template);
        budgets(run, cluster, own.part());
        defect(run, cluster, own.part());
    }

    private static StatefulSetRules rules(RandomChoices own, int first, int replicas) {
        return new StatefulSetRules(
                first,
                replicas,
                own.oneIn(3) ? own.between(0, replicas - 1) : 0,
                !own.oneIn(5),
                Optional.of(own.between(1, 3)).filter(most -> own.oneIn(4)));
    }

    private static void statefulSet(
            CaseRun run,
            TrueCluster cluster,
            String name,
            StatefulSetRules rules,
            SimulatedStatefulSets.Template template) {
        cluster.statefulSets.add(run.workloads.add(name, cluster.watched, rules, template));
        run.story.tell(name + ": " + rules + ", " + template);
    }

    private static void budgets(CaseRun run, TrueCluster cluster, RandomChoices own) {
        if (!own.oneIn(3)) {
            return;
        }
        cluster.budgets.put(cluster.name, own.any(List.of(0, 1, 1, 1, 1, 2, 2, 2, 2, 3)));
        if (own.oneIn(12)) {
            cluster.budgets.put(cluster.name + "-second", 1);
        }
        cluster.applyBudgets();
        run.story.tell("budgets: " + cluster.budgets);
        if (own.oneIn(12)) {
            run.namespace.pods.scheduler().failSync(cluster.name);
            run.story.tell("the budget " + cluster.name + " has SyncFailed");
        }
    }

    private static void defect(CaseRun run, TrueCluster cluster, RandomChoices own) {
        List<String> shard = own.any(cluster.watched.topology.shards());
        String last = shard.get(shard.size() - 1);
        if (own.oneIn(8)) {
            run.story.tell(cluster.name + " has no room for the slots of another shard");
            cluster.full = true;
            cluster.pods().forEach(pod -> cluster.servers.memory(pod, 64 << 20, 65 << 20));
        }
        if (own.oneIn(8)) {
            run.story.tell(shard.get(0) + " announces its Service");
            cluster.servers.announce(shard.get(0), "172.30.0." + run.clusters.size());
        }
        if (cluster.volumes == Volumes.NONE && shard.size() > 1 && own.oneIn(3)) {
            run.story.tell(last + " was deleted, and runs empty outside the cluster");
            cluster.lostFiles.add(last);
            run.namespace.pods.delete(last);
            run.namespace.pods.recreateEmpty(last);
        } else if (own.oneIn(8)) {
            List<String> crashing = own.oneIn(3) ? shard : List.of(own.any(shard));
            SimulatedStatefulSets.Crash how = ServerFaults.crash(cluster, own);
            run.story.tell(crashing + " crash at each start: " + how);
            crashing.forEach(pod -> run.workloads.crash(pod, how));
        }
    }
}
