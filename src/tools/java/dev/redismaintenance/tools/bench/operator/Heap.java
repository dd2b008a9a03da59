package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.ground.Program;
import dev.redismaintenance.tools.image.OperatorRun;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Measures the heap of a running operator. The image has no jcmd, so SIGQUIT makes the JVM print a histogram to its log. */
final class Heap {
    /**
     * The JVM option that makes SIGQUIT print a histogram of the heap. The measured operator must be started with it.
     */
    static final String OPTION = "-XX:+PrintClassHistogram";

    private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)\\n");
    /**
     * Matches the filler objects in a heap histogram. They only pad gaps that a full collection has left, so their size
     * is subtracted from the live heap.
     */
    private static final Pattern FILLER = Pattern.compile("(\\d+) +\\S*jdk\\.internal\\.vm\\.Filler");

    private Heap() {}

    /** Returns the size in MiB of the objects that survive a full collection. */
    static double live(OperatorRun run) throws IOException, InterruptedException {
        int known = run.log().length();
        Program.run("", List.of("sh", "-c", "kill -QUIT " + run.pid()));
        String bytes = Awaitility.await("a histogram of the heap")
                .atMost(Duration.ofMinutes(1))
                .until(() -> TOTAL.matcher(run.log().substring(known)).results().findFirst(), Optional::isPresent)
                .orElseThrow()
                .group(1);
        long gaps = FILLER.matcher(run.log().substring(known))
                .results()
                .mapToLong(filler -> Long.parseLong(filler.group(1)))
                .sum();
        return (Long.parseLong(bytes) - gaps) / 1048576.0;
    }
}
