package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.server.NodesText;
import dev.redismaintenance.tools.bench.operator.PlanCost.Figures;
import dev.redismaintenance.tools.bench.operator.PlanCost.Question;
import dev.redismaintenance.tools.bench.operator.PlannerFindings.Size;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Measures the planners with a large simulated cluster, and with a cluster of a quarter of that size. It needs no
 * server.
 */
final class PlannerBench {
    static final int NODES = 1000;
    /**
     * The heap of the benchmark's process. The process holds the whole simulated cluster and all its answers, so it
     * needs more memory than the operator.
     */
    static final String HEAP = "-Xmx1g";

    private static final int TIMES = 4;
    /**
     * The number of nodes must be a multiple of this value, so that both clusters consist of whole shards and full
     * workers.
     */
    private static final int MULTIPLE = TIMES * 2 * BigCluster.ON_A_MACHINE;
    /** The smaller cluster needs enough workers to keep the copies of a shard apart. */
    private static final int FEWEST = 2 * MULTIPLE;

    private final int nodes;

    PlannerBench(int nodes) {
        if (nodes < FEWEST || nodes % MULTIPLE != 0) {
            throw new IllegalArgumentException(
                    "BENCH_NODES must be a multiple of " + MULTIPLE + ", and at least " + FEWEST);
        }
        this.nodes = nodes;
    }

    PlannerFindings run() throws IOException, InterruptedException {
        Instant begin = Instant.now();
        return new PlannerFindings(measure(nodes / TIMES), measure(nodes), Duration.between(begin, Instant.now()));
    }

    private static Size measure(int nodes) throws IOException, InterruptedException {
        int shards = nodes / 2;
        Map<Question, Figures> figures = new EnumMap<>(Question.class);
        for (Question question : Question.values()) {
            figures.put(question, measure(question, shards));
        }
        long bytes = new BigCluster(shards, 1)
                .reports().stream()
                        .mapToLong(report -> NodesText.of(report).length())
                        .sum();
        return new Size(nodes, bytes, figures);
    }

    private static Figures measure(Question question, int shards) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(OperatorUnderTest.THIS_JAVA));
        command.addAll(List.of(JavaOptions.ofImage().split(" +")));
        command.addAll(List.of(HEAP, "-cp", System.getProperty("java.class.path"), PlanCost.class.getName()));
        command.addAll(List.of(question.name(), String.valueOf(shards), "1"));
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IllegalStateException(question + " was not measured: " + output);
        }
        System.out.println(question + " " + shards + " shards: " + output.strip());
        return Figures.parse(output);
    }
}
