package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Runs {@link StopCase}s under traffic. The cases share a cluster until a case needs another kind, destroys the
 * cluster or fails.
 */
final class StopScenario {
    private static final int MEGABYTES = 1;

    private final KubernetesClient client;
    private final Options options;
    private final Installation installation;
    private final OperatorPods operator;
    private Set<Variation> variations = Set.of();
    private SampleCluster cluster;
    private boolean usable;

    StopScenario(KubernetesClient client, Options options, Installation installation) {
        this.client = client;
        this.options = options;
        this.installation = installation;
        this.operator = new OperatorPods(client, RollingScenario.machines(client));
        this.cluster = new SampleCluster(client, variations, operator.workers());
    }

    StopResult run(StopCase stop) {
        installation.use(stop.chartValues());
        if (!stop.variations().equals(variations)) {
            variations = stop.variations();
            cluster = new SampleCluster(client, variations, operator.workers());
            usable = false;
        }
        int runs = stop.once() ? 1 : options.runs();
        StopResult result = new StopResult(
                stop,
                IntStream.rangeClosed(1, runs)
                        .mapToObj(number -> runOnce(stop, number))
                        .toList());
        Cli.say("# %s", result.line());
        return result;
    }

    void end() {
        if (!options.keep()) {
            cluster.delete();
        }
    }

    private StopResult.Run runOnce(StopCase stop, int number) {
        Cli.say("# %s, run %d", stop.text(), number);
        prepare();
        ServerPods servers = cluster.servers();
        Placement before = servers.settled();
        List<String> places = places();
        TrafficPod traffic = TrafficPod.start(options, RollingCluster.client(servers, operator.workers()), MEGABYTES);
        traffic.awaitWrites(250);
        try (ClusterWatch watch = new ClusterWatch(client, servers)) {
            StopSteps.Outcome outcome = stop.run(new StopSteps(client, cluster, watch, operator, options.power()));
            if (stop.endsCluster()) {
                recreateNamespace(stop);
                return new StopResult.Run(outcome, Optional.empty());
            }
            watch.awaitNoMaintenance();
            servers.awaitContainers();
            boolean restored = before.equals(servers.settled());
            Told told = traffic.stop();
            told.errors().forEach(error -> Cli.say("#   %s", error));
            traffic.delete();
            long lostKeys = LiveTraffic.keys(MEGABYTES) - cluster.loadedKeys();
            // A cluster whose pods have moved is not reused, because both copies of a shard may now be on one worker.
            boolean moved = !places().equals(places);
            usable = restored && !moved;
            return new StopResult.Run(outcome, Optional.of(new StopResult.Effect(told, lostKeys, restored, moved)));
        }
    }

    private List<String> places() {
        return cluster.servers().pods().stream()
                .map(pod -> pod.getMetadata().getName() + " on " + pod.getSpec().getNodeName())
                .sorted()
                .toList();
    }

    private void prepare() {
        operator.spread();
        if (usable) {
            cluster.flush();
            cluster.protect();
        } else {
            cluster.delete();
            cluster.create(Protection.WEBHOOK);
        }
        usable = false;
    }

    private void recreateNamespace(StopCase stop) {
        if (stop == StopCase.NAMESPACE) {
            try {
                Kube.ctl("create", "namespace", Kube.NAMESPACE);
                TrafficPod.provide(client);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
