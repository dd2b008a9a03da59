package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Measures what the drain of ten of 30 pods, or a loop of drains, costs the operator and the API server, with the return. */
record CostScenario(KubernetesClient client, Options options, Installation installation) {
    private static final int MOST_LISTS = 50;
    private static final int MOST_WRITES = 140;
    private static final int LEAST_CPU_FACTOR = 4;
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(10);
    private static final String LIMIT = "resources: { limits: { cpu: 200m } }\n";
    private static final String HEAD = """
            | events | version | CPU limit | drain | return | CPU time | lists | writes | failed calls of the webhook | lost writes |
            | --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |
            """;

    record Result(CostCase costCase, Duration drain, Duration back, long lost, boolean restored, OperatorCost cost) {
        String line() {
            return Table.cells(
                    costCase.loop() ? "five drains" : "ten of 30 pods",
                    costCase.earlier() ? "earlier" : "present",
                    costCase.limited() ? "200m" : "none",
                    Table.text(drain),
                    Table.text(back),
                    Table.text(cost.cpu()),
                    cost.lists(),
                    cost.writes(),
                    cost.failedCalls(),
                    lost);
        }
    }

    Result run(CostCase costCase) {
        Cli.say("# the cost of a drain, %s", costCase);
        List<String> workers = RollingScenario.machines(client);
        String values = ScaleScenario.values(workers) + (costCase.limited() ? LIMIT : "");
        if (costCase.earlier()) {
            installation.useEarlier(values);
        } else {
            installation.use(values);
        }
        Result result = costCase.loop() ? loop(costCase) : largeDrain(costCase, workers);
        Cli.say("# %s", result.line());
        return result;
    }

    /** With local volumes, every pod returns to its worker, so both versions do the same work. */
    private Result loop(CostCase costCase) {
        OperatorCost before = OperatorCost.now(client);
        LoopResult loop = new LoopScenario(client, options, LoopCase.LOCAL_0).run();
        return new Result(
                costCase,
                loop.drains().stream().reduce(Duration.ZERO, Duration::plus),
                loop.rest(),
                loop.client().lost() + loop.lostKeys(),
                loop.samePlaces(),
                OperatorCost.now(client).since(before));
    }

    private Result largeDrain(CostCase costCase, List<String> workers) {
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
            return new Result(
                    costCase,
                    drain.took(),
                    drain.back().orElseThrow(),
                    drain.client().lost(),
                    drain.restored(),
                    OperatorCost.now(client).since(before));
        } finally {
            if (!options.keep()) {
                new SampleCluster(client, Set.of(), workers).delete();
            }
        }
    }

    static String table(List<Result> results) {
        return results.isEmpty()
                ? ""
                : "\n" + HEAD
                        + results.stream().map(result -> result.line() + "\n").collect(Collectors.joining());
    }

    static List<String> violations(List<Result> results) {
        Optional<Duration> earlier = results.stream()
                .filter(r -> r.costCase() == CostCase.EARLIER)
                .map(r -> r.cost().cpu())
                .findFirst();
        List<String> found = new ArrayList<>();
        for (Result result :
                results.stream().filter(one -> !one.costCase().earlier()).toList()) {
            OperatorCost cost = result.cost();
            if (cost.failedCalls() + result.lost() > 0 || !result.restored()) {
                found.add(result.costCase()
                        + ": a call of the webhook has failed, a write is lost, or a role is not restored");
            }
            if (result.costCase() == CostCase.PRESENT && (cost.lists() > MOST_LISTS || cost.writes() > MOST_WRITES)) {
                found.add("%d lists and %d writes, of at most %d and %d"
                        .formatted(cost.lists(), cost.writes(), MOST_LISTS, MOST_WRITES));
            }
            earlier.filter(old -> result.costCase() == CostCase.PRESENT
                            && cost.cpu().multipliedBy(LEAST_CPU_FACTOR).compareTo(old) > 0)
                    .ifPresent(old -> found.add(
                            Table.text(cost.cpu()) + " of CPU time, which is over a quarter of " + Table.text(old)));
        }
        return found;
    }
}
