package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Runs the {@link SoakEvent}s of a seed one after another, under traffic and without persistence, and checks what
 * remains.
 */
final class SoakScenario {
    private static final int MEGABYTES = 1;

    private final KubernetesClient client;
    private final Options options;
    private final Installation installation;
    private final List<String> workers;
    private final SampleCluster cluster;
    private final List<SoakReport.Timed> timed = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();

    SoakScenario(KubernetesClient client, Options options, Installation installation) {
        this.client = client;
        this.options = options;
        this.installation = installation;
        this.workers = RollingScenario.machines(client);
        this.cluster =
                new SampleCluster(client, Set.of(Variation.NO_PERSISTENCE, Variation.RESTARTING_RESIZE), workers);
    }

    SoakReport run() {
        Cli.say("# make soak SEED=%d EVENTS=%d", options.seed(), options.events());
        installation.use(Installation.DEFAULTS);
        OperatorPods operator = new OperatorPods(client, workers);
        try {
            operator.spread();
            cluster.create(Protection.WEBHOOK);
            return measure(new SoakSteps(
                    cluster,
                    new Evictions(client),
                    new OperatorFaults(operator, options.power()),
                    new PodStops(),
                    workers));
        } finally {
            if (!options.keep()) {
                cluster.delete();
            }
        }
    }

    private SoakReport measure(SoakSteps steps) {
        TrafficPod traffic = TrafficPod.start(options, RollingCluster.client(cluster.servers(), workers), MEGABYTES);
        FailedCalls before = FailedCalls.now();
        PodStops stops = steps.stops();
        try (ClusterWatch watch = new ClusterWatch(client, cluster.servers())) {
            watch.notifyOf(stops);
            runEvents(steps);
            if (failures.isEmpty()) {
                time("until nothing is left behind", this::awaitRest);
            }
        }
        failures.addAll(stops.whileHeld());
        Told told = traffic.stop();
        told.errors().forEach(error -> Cli.say("#   %s", error));
        long lostKeys = LiveTraffic.keys(MEGABYTES) - cluster.loadedKeys();
        if (told.lost() > 0 || lostKeys > 0) {
            failures.add("%d acknowledged writes and %d loaded keys are lost".formatted(told.lost(), lostKeys));
        }
        if (!failures.isEmpty()) {
            installation.explain();
        }
        return new SoakReport(
                options.seed(), List.copyOf(timed), FailedCalls.now().since(before), told, List.copyOf(failures));
    }

    /** Stops at the first event that does not end, because the later events would only wait for that event. */
    private void runEvents(SoakSteps steps) {
        List<SoakEvent> events = SoakEvent.sequence(options.seed(), options.events());
        for (int i = 0; i < events.size() && failures.isEmpty(); i++) {
            SoakEvent event = events.get(i);
            time((i + 1) + ": " + event.text(workers), () -> steps.run(event));
        }
        // The test uncordons only the worker that its own last drain has cordoned. The final check then finds any
        // cordon that the operator has left behind.
        events.stream()
                .filter(event -> event.kind().cordons() || event.kind() == SoakEvent.Kind.UNCORDON)
                .reduce((earlier, later) -> later)
                .filter(last -> last.kind().cordons())
                .ifPresent(last -> Kube.typed("uncordon", workers.get(last.target())));
    }

    private void awaitRest() {
        Polling.untilNothing(
                "the removal of all that the operator has made",
                SoakSteps.TIMEOUT,
                () -> Optional.of(String.join(", ", Leftovers.in(client))).filter(left -> !left.isEmpty()));
        cluster.servers().awaitContainers();
        cluster.servers().settled();
    }

    private void time(String text, Runnable step) {
        Cli.say("# %s", text);
        FailedCalls before = FailedCalls.now();
        Instant began = Instant.now();
        try {
            step.run();
        } catch (RuntimeException e) {
            failures.add(text + ": " + e.getMessage());
        }
        Duration took = Duration.between(began, Instant.now());
        FailedCalls failed = FailedCalls.now().since(before);
        timed.add(new SoakReport.Timed(text, took, failed.total()));
        Cli.say("# %s: %s, %s", text, Table.text(took), failed.text());
    }
}
