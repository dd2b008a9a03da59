package dev.redismaintenance.tools.bench.operator;

import com.sun.management.ThreadMXBean;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Request;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.machine.WorkerRehearsal;
import dev.redismaintenance.plan.machine.WorkerRehearsal.Candidate;
import dev.redismaintenance.plan.pod.EnterPlanner;
import dev.redismaintenance.plan.rehearsal.Rehearsal;
import dev.redismaintenance.server.NodesText;
import dev.redismaintenance.tools.bench.Text;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * What does it take to look and to decide, for a cluster of many nodes? Each question has a process of its own, with the Java options of
 * the image: its first call is the first in the life of that process.
 */
public final class PlanCost {
    private static final long WARM_UP_NANOS = 1_500_000_000L;
    /** Fewer of what takes long. */
    static final Duration LONG_ENOUGH = Duration.ofSeconds(3);
    static final int RUNS = 30;
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    private PlanCost() {
    }

    /** What can be asked. */
    enum Question {
        ENTER("choose the next step into maintenance, with all safety checks"),
        ENTER_PLAN("dry run of a handover"),
        SLOTS_PLAN("dry run of a slot migration"),
        STAY("check a node that is in maintenance"),
        LEAVE_PLAN("plan all steps of the way back"),
        MACHINE_PLAN("plan a worker with " + BigCluster.ON_A_MACHINE + " pods, in the best order"),
        LOOK("read the cluster: parse all answers, find their pods and build one view"),
        VIEW("only build the view"),
        PARSE("only parse `CLUSTER NODES` of all nodes");

        final String words;

        Question(String words) {
            this.words = words;
        }

        /** The other questions read the answers of the servers. */
        boolean plans() {
            return this != LOOK && this != VIEW && this != PARSE;
        }
    }

    /**
     * In milliseconds of processor time: what else is on the machine does not count.
     *
     * @param first     the first call in the process
     * @param megabytes that a call allocates
     */
    record Figures(double first, double median, double worst, int runs, double megabytes) {
        static Figures of(long first, long[] nanos, long bytes) {
            long[] sorted = nanos.clone();
            Arrays.sort(sorted);
            return new Figures(first / 1e6, sorted[sorted.length / 2] / 1e6, sorted[sorted.length - 1] / 1e6, sorted.length, bytes / 1e6);
        }

        static Figures parse(String line) {
            String[] words = line.trim().split(" ");
            return new Figures(Double.parseDouble(words[0]), Double.parseDouble(words[1]), Double.parseDouble(words[2]), Integer.parseInt(words[3]),
                    Double.parseDouble(words[4]));
        }

        String line() {
            return Text.of("%.3f %.3f %.3f %d %.3f", first, median, worst, runs, megabytes);
        }
    }

    /** @param args the question, the number of shards, how many replicas each has */
    public static void main(String[] args) {
        Question question = Question.valueOf(args[0]);
        int shards = Integer.parseInt(args[1]);
        int replicas = Integer.parseInt(args[2]);
        Supplier<?> work = question == Question.LOOK ? new LargeClusterObservation(shards, replicas)::take : work(question, new BigCluster(shards, replicas));
        long first = time(work);
        for (long warming = System.nanoTime(); System.nanoTime() - warming < WARM_UP_NANOS; ) {
            time(work);
        }
        long begin = System.nanoTime();
        List<Long> nanos = new ArrayList<>();
        do {
            nanos.add(time(work));
        } while (nanos.size() < RUNS && System.nanoTime() - begin < LONG_ENOUGH.toNanos());
        long before = THREADS.getCurrentThreadAllocatedBytes();
        time(work);
        long bytes = THREADS.getCurrentThreadAllocatedBytes() - before;
        System.out.println(Figures.of(first, nanos.stream().mapToLong(Long::longValue).toArray(), bytes).line());
    }

    private static Supplier<?> work(Question question, BigCluster cluster) {
        Candidate asked = cluster.asked();
        Candidate slots = cluster.counted();
        List<Candidate> machine = cluster.machine();
        return switch (question) {
            case ENTER -> () -> EnterPlanner.decide(asked.situation(), asked.request());
            case ENTER_PLAN -> () -> arriving(Rehearsal.of(asked.situation(), asked.request(), true));
            case SLOTS_PLAN -> () -> arriving(Rehearsal.of(slots.situation(), slots.request(), true));
            case STAY -> stay(arriving(Rehearsal.of(asked.situation(), asked.request(), true)).last(), asked.request());
            case LEAVE_PLAN -> leave(arriving(Rehearsal.of(asked.situation(), asked.request(), true)).last(), asked.request());
            case MACHINE_PLAN -> () -> WorkerRehearsal.of(machine).parts().stream().map(one -> arriving(one.rehearsal())).toList();
            case LOOK -> throw new IllegalArgumentException("it has a cluster of its own");
            case VIEW -> cluster::view;
            case PARSE -> parse(cluster.reports());
        };
    }

    private static Supplier<?> stay(Situation in, Request request) {
        return () -> EnterPlanner.decide(in, request);
    }

    private static Supplier<?> leave(Situation in, Request request) {
        return () -> arriving(Rehearsal.of(in, request, false));
    }

    /** What is measured has to be the whole way. */
    private static Rehearsal arriving(Rehearsal rehearsal) {
        if (!(rehearsal.end() instanceof Decision.Done) || rehearsal.steps().isEmpty()) {
            throw new IllegalStateException("it does not get there: " + rehearsal.end());
        }
        return rehearsal;
    }

    private static Supplier<?> parse(List<NodeReport> reports) {
        List<String> texts = reports.stream().map(NodesText::of).toList();
        return () -> NodesText.parse(texts);
    }

    private static long time(Supplier<?> work) {
        long begin = THREADS.getCurrentThreadCpuTime();
        if (work.get() == null) {
            throw new IllegalStateException("nothing came of it");
        }
        return THREADS.getCurrentThreadCpuTime() - begin;
    }
}
