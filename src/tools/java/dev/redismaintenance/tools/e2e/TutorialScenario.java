package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Runs the commands of the quickstart as a reader would. On request, it also runs the commands of the page about spare
 * nodes.
 */
final class TutorialScenario {
    static final Path QUICKSTART = Path.of("docs", "quickstart.md");
    static final Path SPARE_NODE = Path.of("docs", "spare-node.md");
    static final Path OUTPUTS = Path.of("target", "e2e-tutorial");
    static final Duration LIMIT = Duration.ofMinutes(25);

    private TutorialScenario() {}

    /**
     * Returns why the tutorial's commands must not run here, or empty if they can. They use the names of a real
     * installation and delete it at the end, so they need a temporary Kubernetes cluster without other tests.
     */
    static Optional<String> refusal(List<ScenarioKind> stories, boolean disposable) {
        if (!disposable) {
            return Optional.of(
                    "quickstart and spare-node drain a worker, and delete the operator and the namespace cache. "
                            + "They run only in a temporary cluster: unset KUBECONFIG");
        }
        return Optional.of(
                        "quickstart and spare-node install the operator themselves: run the other stories separately")
                .filter(why -> !stories.stream().allMatch(ScenarioKind::tutorial));
    }

    /** Returns whether the commands have succeeded, and the pages show their output. */
    static boolean run(Options options) throws IOException, InterruptedException {
        Optional<String> refusal = refusal(options.stories(), options.disposable());
        if (refusal.isPresent()) {
            System.out.println("refused: " + refusal.get());
            return false;
        }
        TutorialPage quickstart = new TutorialPage(QUICKSTART, Files.readString(QUICKSTART));
        TutorialPage spare = new TutorialPage(SPARE_NODE, Files.readString(SPARE_NODE));
        List<CommandBlock> blocks = options.stories().contains(ScenarioKind.SPARE_NODE)
                ? quickstart.blocksContinuedBy(spare)
                : quickstart.blocks();
        long began = System.nanoTime();
        TutorialRun run = TutorialRun.of(options.shell(), ". hack/cluster/kind.sh", blocks, OUTPUTS, LIMIT);
        long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();

        List<String> failures = new ArrayList<>(run.failures());
        if (failures.isEmpty()) {
            failures.addAll(options.write() ? run.differencesAfterWriting() : run.differences());
        }
        if (failures.isEmpty() && options.write()) {
            Files.writeString(QUICKSTART, quickstart.withOutputs(run.selected()));
            Files.writeString(SPARE_NODE, spare.withOutputs(run.selected()));
        }
        failures.forEach(failure -> System.out.println("failed: " + failure));
        System.out.printf(
                "%s: %d of %d blocks of commands ran in %d s; their outputs are in %s%n",
                failures.isEmpty() ? "passed" : "failed", run.printed().size(), blocks.size(), seconds, OUTPUTS);
        if (run.stopped().isPresent()) {
            explain();
        }
        return failures.isEmpty();
    }

    private static void explain() {
        System.out.println(Kube.ctl("get", "pods", "--all-namespaces", "-o", "wide"));
        System.out.println(Kube.ctl(
                "logs",
                "-n",
                "redis-maintenance",
                "-l",
                "app.kubernetes.io/name=" + Chart.NAME,
                "--prefix",
                "--tail=50"));
    }
}
