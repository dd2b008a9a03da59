package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.tools.ToolProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;

/**
 * Runs the quickstart on kind, with the release that is already in {@code target/dist}. The outputs are not compared
 * with the page, because kind prints its own progress and has other names for the workers.
 */
public final class KindQuickstart {
    /** The page's {@code make dist} would replace the image under test. */
    private static final String WITHOUT_BUILD = "make() { ls target/dist/install.yaml target/dist/image.tar; }";

    private KindQuickstart() {}

    public static void main(String[] args) {
        ToolProcess.run(KindQuickstart::run);
    }

    private static boolean run() throws IOException, InterruptedException {
        String text = Files.readString(TutorialScenario.QUICKSTART);
        List<CommandBlock> blocks = new TutorialPage(TutorialScenario.QUICKSTART, text).blocks();
        List<String> failures = TutorialRun.of(
                        "bash", WITHOUT_BUILD, blocks, TutorialScenario.OUTPUTS, TutorialScenario.LIMIT)
                .failures();
        failures.forEach(failure -> System.out.println("failed: " + failure));
        System.out.printf(
                "%s: the outputs are in %s%n", failures.isEmpty() ? "passed" : "failed", TutorialScenario.OUTPUTS);
        return failures.isEmpty();
    }
}
