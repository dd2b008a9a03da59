package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Measures what a drain and the return of its pods cost the operator and the API server. A case drains either ten of 30
 * pods, or the workers of the sample cluster in a loop.
 */
record CostScenario(KubernetesClient client, Options options, Installation installation) {
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(10);
    private static final String LIMIT = "resources: { limits: { cpu: 200m } }\n";

    /** Each run gets new operator pods, because a Java process that has already compiled its code needs less CPU. */
    CostResult run(CostCase costCase) {
        Cli.say("# the cost of a drain, %s", costCase);
        List<String> workers = RollingScenario.machines(client);
        String values = ScaleScenario.values(workers) + (costCase.limited() ? LIMIT : "");
        if (costCase.earlier()) {
            installation.useEarlier(values);
        } else {
            installation.useAnew(values);
        }
        CostResult result = costCase.loop() ? loop() : largeDrain(workers);
        Cli.say("# %s", new CostReport(Map.of(costCase, Runs.single(result))).line(costCase));
        return result;
    }

    /**
     * Drains the workers in turn. Local volumes make every pod return to its worker, so that the compared operator
     * versions do the same work.
     */
    private CostResult loop() {
        OperatorCost before = OperatorCost.now(client);
        LoopResult loop = new LoopScenario(client, options, LoopCase.LOCAL_0).run();
        return new CostResult(
                loop.allDrains(),
                loop.rest(),
                loop.lostKeysAndWrites(),
                loop.client().failed(),
                loop.samePlaces(),
                OperatorCost.now(client).since(before));
    }

    private CostResult largeDrain(List<String> workers) {
        ScaleServers servers = new ScaleServers(client, ScaleLayout.LARGE, workers);
        try {
            ScaleServers.State formed = servers.create(options.storageClass());
            servers.protect(ScaleTrial.LARGE_DRAIN);
            Polling.untilNothing(
                    "the verdict",
                    Drain.LONG,
                    () -> Optional.of(Kube.in("get", "protectedclusters", "--no-headers"))
                            .filter(table -> !table.matches("(?s)\\S+ +15 +30 +True +True .*")));
            OperatorCost before = OperatorCost.now(client);
            ScaleResult.Measured drain =
                    new ScaleMeasurement(options, servers, ScaleTrial.LARGE_DRAIN, DRAIN_TIMEOUT).run(formed, workers);
            return new CostResult(
                    drain.took(),
                    drain.back().orElseThrow(),
                    drain.client().lost(),
                    drain.client().failed(),
                    drain.restored(),
                    OperatorCost.now(client).since(before));
        } finally {
            if (!options.keep()) {
                new SampleCluster(client, Set.of(), workers).delete();
            }
        }
    }
}
