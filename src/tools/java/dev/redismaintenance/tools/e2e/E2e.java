package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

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

    public static void main(String[] args) throws Exception {
        Options options = Options.fromEnvironment();
        Results results;
        List<String> failures;
        List<SickResult> sick;
        try (KubernetesClient client = new KubernetesClientBuilder().build(); Installation installation = Installation.of(client, options)) {
            E2e e2e = new E2e(installation);
            results = e2e.told(client, options);
            sick = e2e.sick(client, options);
            failures = e2e.failures;
            installation.show();
        }
        String text = results.text() + SickResult.table(sick);
        Files.writeString(Options.TABLE, text);
        System.out.println("\n" + text);
        failures.forEach(failure -> System.out.println("failed: " + failure));
        boolean good = failures.isEmpty() && results.good() && sick.stream().allMatch(SickResult::good);
        if (good && options.write()) {
            Pages.write(results, options.unrelated());
        }
        System.exit(good ? 0 : 1);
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
