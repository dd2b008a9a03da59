package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** A Node is serviced while a client works, with us or without; the same steps but for the NodeMaintenance. */
final class Story {
    private static final String NAME = "kernel-patch";

    private final KubernetesClient client;
    private final Options options;
    private final Trial trial;
    private final Cache cache;

    Story(KubernetesClient client, Options options, Trial trial, String name) {
        this.client = client;
        this.options = options;
        this.trial = trial;
        this.cache = new Cache(client, options, trial, name);
    }

    Row run() {
        Cli.say("# %s: %d pods, %d MB", trial, trial.route().pods(), options.megabytes());
        try {
            cache.create();
            Row row = serviced(cache.node());
            Cli.say("# %s", Table.line(row));
            row.client().errors().forEach(error -> Cli.say("#   %s", error));
            return row;
        } finally {
            if (!options.keep()) {
                Maintenance.endAll(client);
                cache.delete();
            }
        }
    }

    private Row serviced(String node) {
        ServerPods members = cache.members();
        int evicted = members.on(node).size();
        cache.protect(cache.nodeBound() ? evicted : 1);
        TrafficPod traffic = TrafficPod.start(options, cache.client(node));
        Placement before = members.settled();
        traffic.awaitWrites(500);
        Optional<Maintenance> maintenance = trial.way() == Way.OURS ? Optional.of(new Maintenance(client, NAME, node)) : Optional.empty();
        Optional<Duration> ready = maintenance.map(this::enter);
        Duration drain = drained(node);
        Optional<Duration> back = maintenance.map(this::leave);
        Placement after = members.settled();
        traffic.awaitWrites(500);
        return new Row(trial, members.version().orElse(trial.image()), ready, drain, back, evicted, traffic.stop(), before.equals(after));
    }

    /** And back, when all pods run elsewhere; with volumes that only this Node has they can run nowhere else. */
    private Duration drained(String node) {
        Duration took;
        try {
            long began = System.nanoTime();
            Kube.typed("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--timeout=300s");
            took = Duration.ofNanos(System.nanoTime() - began);
            if (!cache.nodeBound()) {
                cache.members().awaitContainers();
            }
        } finally {
            Kube.typed("uncordon", node);
        }
        cache.members().awaitContainers();
        return took;
    }

    private Duration enter(Maintenance maintenance) {
        maintenance.apply(Optional.empty());
        Duration took = maintenance.awaitReady();
        // what the drain will evict gets no new clients any more
        served(cache.members().on(maintenance.node()));
        return took;
    }

    private Duration leave(Maintenance maintenance) {
        LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(options.pause()));
        Duration took = maintenance.end();
        served(List.of());
        return took;
    }

    /** With the readiness gate; a plain cluster has a headless Service only, which lists all pods. */
    private void served(List<Pod> closed) {
        Set<String> out = closed.stream().map(pod -> pod.getMetadata().getName()).collect(Collectors.toSet());
        if (trial.shape().secured()) {
            cache.awaitServed(cache.members().pods().stream().map(pod -> pod.getMetadata().getName()).filter(pod -> !out.contains(pod))
                    .collect(Collectors.toSet()));
        }
    }
}
