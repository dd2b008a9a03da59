package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.ToolProcess;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The operator on a real cluster, the one of {@code KUBECONFIG}: installed by its chart, servers in pods, a client in a pod, Nodes that are
 * drained for real, with a maintenance and without. The exit status tells whether with it a write was lost or anything is not where it was.
 * {@link Options} has the settings.
 */
public final class E2e {
    private final Installation installation;
    private final List<String> failures = new ArrayList<>();

    private E2e(Installation installation) {
        this.installation = installation;
    }

    public static void main(String[] args) {
        ToolProcess.run(() -> run(Options.fromEnvironment()));
    }

    private static boolean run(Options options) throws Exception {
        if (options.stories().stream().anyMatch(ScenarioKind::tutorial)) {
            return TutorialScenario.run(options);
        }
        Results results;
        List<String> failures;
        List<SickResult> sick;
        List<DisruptionResult> disruptions;
        List<Comparison> comparisons;
        List<ClientResult> clients;
        List<ScaleReport> scale;
        List<HoldScenario.Result> holds;
        String loops;
        String costs;
        String verdicts;
        String releases;
        String restraint;
        String stops;
        String soak;
        String placements;
        try (KubernetesClient client = new KubernetesClientBuilder().build(); Installation installation = Installation.of(client, options)) {
            E2e e2e = new E2e(installation);
            if (options.stories().stream().anyMatch(story -> !story.usesWebhook())) {
                installation.use(Installation.WITHOUT_WEBHOOK);
            }
            results = e2e.told(client, options);
            sick = e2e.sick(client, options);
            disruptions = e2e.disruptions(client, options);
            comparisons = e2e.comparisons(client, options);
            clients = e2e.clients(client, options);
            scale = e2e.scale(client, options);
            loops = e2e.loops(client, options);
            costs = e2e.costs(client, options);
            holds = e2e.holds(client, options);
            verdicts = e2e.verdicts(client, options);
            releases = e2e.releases(client, options);
            restraint = e2e.restraint(client, options);
            stops = e2e.stops(client, options);
            placements = e2e.placements(client, options);
            soak = e2e.soak(client, options);
            failures = e2e.failures;
            installation.show();
        }
        String text = results.text() + SickResult.table(sick) + DisruptionResult.table(disruptions) + HoldScenario.table(holds)
                + verdicts + releases
                + restraint + stops + placements + soak + loops + costs
                + comparisons.stream().map(Comparison::table).collect(Collectors.joining()) + ClientResult.tables(clients)
                + scale.stream().map(report -> "\n### " + report.scaleCase().text() + "\n" + report.text()).collect(Collectors.joining());
        Files.writeString(Options.TABLE, text);
        System.out.println("\n" + text);
        failures.forEach(failure -> System.out.println("failed: " + failure));
        boolean good = failures.isEmpty() && results.good() && sick.stream().allMatch(SickResult::good);
        if (good && options.write()) {
            Pages.write(results, options.unrelated());
        }
        if (options.write()) {
            Pages.write(results.where(), comparisons);
            Pages.writeClients(results.where(), clients);
            Pages.writeScale(results.where(), scale);
            Pages.writeDrains(results.where(), loops, costs);
        }
        return good;
    }

    private Results told(KubernetesClient client, Options options) {
        List<Trial> trials = options.stories().contains(ScenarioKind.MACHINE) ? Trial.all(options) : List.of();
        List<RollingTrial> rolls = options.stories().contains(ScenarioKind.ROLLING) ? RollingTrial.all(options) : List.of();
        return new Results(Pages.where(client),
                trials.stream().flatMap(trial -> tried(trial,
                () -> new Story(client, options, trial, "cache-" + (trials.indexOf(trial) + 1)).run()).stream()).toList(),
                rolls.stream().flatMap(roll -> tried(roll, () -> new RollingScenario(client, options, roll).run()).stream()).toList());
    }

    private List<SickResult> sick(KubernetesClient client, Options options) {
        return SickTrial.all(options).stream()
                .flatMap(trial -> tried(trial, () -> new SickScenario(client, options, trial).run()).stream()).toList();
    }

    private List<DisruptionResult> disruptions(KubernetesClient client, Options options) {
        return options.cases().stream().filter(disruption -> options.stories().contains(ScenarioKind.WEBHOOK) && disruption.tested())
                .flatMap(disruption -> disrupted(client, options, disruption, disruption.protection()).stream()).toList();
    }

    private List<Comparison> comparisons(KubernetesClient client, Options options) {
        List<Comparison> comparisons = options.cases().stream()
                .filter(disruption -> options.stories().contains(ScenarioKind.COMPARISON) && disruption.compared())
                .map(disruption -> new Comparison(disruption, Rounds.measure(
                        options.protections().stream().filter(disruption::compares).toList(), options.runs(),
                        protection -> disrupted(client, options, disruption, protection))))
                .toList();
        comparisons.forEach(comparison -> failures.addAll(comparison.violations()));
        return comparisons;
    }

    private List<ClientResult> clients(KubernetesClient client, Options options) {
        List<ClientResult> results = options.clientCases().stream().filter(one -> options.stories().contains(ScenarioKind.CLIENTS))
                .flatMap(one -> tried(one, () -> new ClientScenario(client, one).run()).stream()).toList();
        results.forEach(result -> failures.addAll(result.violations()));
        return results;
    }

    private List<ScaleReport> scale(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.SCALE)) {
            return List.of();
        }
        List<ScaleReport> reports = tried("scale", () -> new ScaleScenario(client, options, installation).run()).orElse(List.of());
        reports.forEach(report -> failures.addAll(report.violations()));
        return reports;
    }

    private String loops(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.LOOP)) {
            return "";
        }
        List<LoopReport> reports = Rounds.measure(options.loopCases(), options.runs(),
                        one -> tried(one, () -> new LoopScenario(client, options, one).run(installation)))
                .entrySet().stream().map(runs -> new LoopReport(runs.getKey(), runs.getValue())).toList();
        reports.forEach(report -> failures.addAll(report.violations()));
        return LoopReport.table(reports);
    }

    private String costs(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.COST)) {
            return "";
        }
        CostReport report = new CostReport(Rounds.measure(CostCase.withBaselines(options.costCases()), options.runs(),
                one -> tried(one, () -> new CostScenario(client, options, installation).run(one))));
        failures.addAll(report.violations());
        return report.table();
    }

    private List<HoldScenario.Result> holds(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.HOLDS)) {
            return List.of();
        }
        List<HoldScenario.Result> results = new HoldScenario(client).run(options.holdCases(), installation);
        results.forEach(result -> result.failure().ifPresent(failures::add));
        return results;
    }

    private String releases(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.RELEASES)) {
            return "";
        }
        List<ReleaseScenario.Result> results = tried("releases", new ReleaseScenario(client, options, installation)::run).orElse(List.of());
        results.forEach(result -> result.failure().ifPresent(failures::add));
        return ReleaseScenario.table(results);
    }

    private String restraint(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.RESTRAINT)) {
            return "";
        }
        List<RestraintScenario.Result> results =
                tried("restraint", () -> new RestraintScenario(client, installation).run(options.restraintCases())).orElse(List.of());
        results.forEach(result -> result.failure().ifPresent(failures::add));
        return RestraintScenario.table(results);
    }

    private String stops(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.STOPS)) {
            return "";
        }
        StopScenario scenario = new StopScenario(client, options, installation);
        List<StopResult> results =
                options.stopCases().stream().flatMap(stop -> tried(stop.text(), () -> scenario.run(stop)).stream()).toList();
        scenario.end();
        results.forEach(result -> failures.addAll(result.violations()));
        return StopResult.table(results);
    }

    private String placements(KubernetesClient client, Options options) {
        List<PlacementResult> results = options.placementCases().stream().filter(one -> options.stories().contains(ScenarioKind.PLACEMENT))
                .flatMap(one -> tried(one.text(), () -> new PlacementScenario(client, options, one).run(installation)).stream()).toList();
        results.forEach(result -> failures.addAll(result.violations()));
        return PlacementResult.table(results);
    }

    private String soak(KubernetesClient client, Options options) {
        if (!options.stories().contains(ScenarioKind.SOAK)) {
            return "";
        }
        Optional<SoakReport> report = tried("SEED=" + options.seed(), () -> new SoakScenario(client, options, installation).run());
        report.ifPresent(done -> failures.addAll(done.failures()));
        return report.map(SoakReport::text).orElse("");
    }

    private String verdicts(KubernetesClient client, Options options) {
        return options.stories().contains(ScenarioKind.PROTECTION)
                ? tried("protection", new ProtectionScenario(client, installation)::run).map(table -> "\n```\n" + table + "```\n").orElse("")
                : "";
    }

    /** The scenario explains its failures itself, because it has to do so before it deletes its cluster. */
    private Optional<DisruptionResult> disrupted(KubernetesClient client, Options options, DisruptionCase disruption,
            Protection protection) {
        try {
            DisruptionResult result = new DisruptionScenario(client, options, installation, disruption, protection).run();
            failures.addAll(result.violations());
            return Optional.of(result);
        } catch (RuntimeException e) {
            failures.add("%s, protected by %s: %s".formatted(disruption.text(), protection.text(), e.getMessage()));
            Cli.say("# failed: %s", e.getMessage());
            return Optional.empty();
        }
    }

    private <R> Optional<R> tried(Object what, Supplier<R> story) {
        try {
            return Optional.of(story.get());
        } catch (RuntimeException e) {
            failures.add(what + ": " + e.getMessage());
            Cli.say("# failed: %s", e.getMessage());
            installation.explain();
            return Optional.empty();
        }
    }
}
