package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.Maintenances;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.tools.ToolProcess;
import dev.redismaintenance.tools.bench.Bar;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.bench.operator.Findings.Load;
import dev.redismaintenance.tools.bench.operator.Findings.Start;
import dev.redismaintenance.tools.bench.operator.Findings.Way;
import dev.redismaintenance.tools.bench.operator.Requests.Request;
import dev.redismaintenance.tools.image.OperatorRun;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code make bench-operator}: measures the operator as it is installed, writes the page, and checks the bars when asked to. */
public final class OperatorBench {
    static final int SETTLE_SECONDS = 15;
    static final int WINDOW_SECONDS = number("BENCH_WINDOW", 30);
    static final int STARTS = 3;
    private static final String HANDOVER = "a primary hands its shard over to its replica";
    private static final String SLOTS = "a primary keeps its role, and its empty slots move (`demoteNode: false`)";
    private static final String ALL_RESOURCES = "1 100 1000";
    static final List<Integer> RESOURCES = resources(Optional.ofNullable(System.getenv("BENCH_RESOURCES")).orElse(ALL_RESOURCES));
    private static final Path PAGE = Path.of(Optional.ofNullable(System.getenv("BENCH_DIR")).orElse("docs/benchmarks"), "operator.md");
    /** The image of an earlier version, to compare with. */
    static final Optional<Path> BEFORE = Optional.ofNullable(System.getenv("BENCH_BEFORE")).filter(file -> !file.isBlank()).map(Path::of);

    /** As one would type it to have the same run again. */
    static String commandLine() {
        return "BENCH_PARTS=resources BENCH_WINDOW=" + WINDOW_SECONDS + " BENCH_RESOURCES=\""
                + RESOURCES.stream().map(String::valueOf).collect(Collectors.joining(" ")) + "\" make bench-operator";
    }

    /** Each number comes on top of the ones before it. */
    static List<Integer> resources(String text) {
        String words = text.strip().replaceAll("\\s+", " ");
        if (words.isEmpty() || !(ALL_RESOURCES + " ").startsWith(words + " ")) {
            throw new IllegalArgumentException("BENCH_RESOURCES=\"" + text + "\": \"1\", \"1 100\" or \"" + ALL_RESOURCES + "\" can be measured, each number comes on top of the one before it");
        }
        return Stream.of(words.split(" ")).map(Integer::valueOf).toList();
    }

    private OperatorBench() {
    }

    public static void main(String[] args) {
        ToolProcess.run(() -> {
            List<Bar> bars = new ArrayList<>();
            for (BenchPart part : BenchPart.of(Optional.ofNullable(System.getenv("BENCH_PARTS")).orElse(""))) {
                bars.addAll(switch (part) {
                    case RESOURCES -> resources();
                    case WORKER -> worker();
                    case PLANNERS -> planners();
                    case UNRELATED -> unrelated();
                    case WEBHOOK -> webhook();
                    case PROTECTION -> protection();
                });
            }
            bars.forEach(System.out::println);
            System.out.println("written to " + PAGE);
            return !Boolean.parseBoolean(System.getenv("BENCH_CHECK")) || bars.stream().allMatch(Bar::held);
        });
    }

    private static List<Bar> worker() throws Exception {
        WorkerFindings findings = new WorkerBench(number("BENCH_SERVERS", WorkerBench.SERVERS),
                number("BENCH_WORKER_PODS", WorkerBench.PODS), number("BENCH_CLUSTERS", WorkerBench.CLUSTERS)).run();
        write(BenchPart.WORKER, WorkerPage.result(findings), WorkerPage.text(findings));
        return findings.bars();
    }

    private static List<Bar> planners() throws Exception {
        PlannerFindings findings = new PlannerBench(number("BENCH_NODES", PlannerBench.NODES)).run();
        write(BenchPart.PLANNERS, findings.result(), findings.text());
        return findings.bars();
    }

    private static List<Bar> unrelated() throws Exception {
        ScaleFindings findings = new ScaleBench(number("BENCH_PODS", ScaleBench.PODS), number("BENCH_ROUNDS", ScaleBench.ROUNDS)).run();
        write(BenchPart.UNRELATED, ScalePage.result(findings), ScalePage.text(findings));
        return findings.bars(MemoryLimit.ofChart());
    }

    private static List<Bar> webhook() throws Exception {
        WebhookFindings findings = new WebhookBench(number("BENCH_PODS", ScaleBench.PODS), WINDOW_SECONDS).run();
        write(BenchPart.WEBHOOK, findings.result(), findings.text());
        return findings.bars();
    }

    private static List<Bar> protection() throws Exception {
        ProtectionBench.Texts texts = new ProtectionBench(number("BENCH_PROTECTED", ProtectionBench.CLUSTERS)).run();
        write(BenchPart.PROTECTION, texts.result(), texts.section());
        return List.of();
    }

    private static void write(BenchPart part, String result, String text) throws IOException {
        Files.createDirectories(PAGE.getParent());
        Files.writeString(PAGE, part.replaced(Files.exists(PAGE) ? Files.readString(PAGE) : "", result, text));
    }

    private static List<Bar> resources() throws Exception {
        Instant begin = Instant.now();
        try (ControlPlane api = ControlPlane.startAudited(); KubernetesClient client = api.client()) {
            Ground.install(client);
            OperatorUnderTest operator = new OperatorUnderTest(api, client);
            Findings findings = measure(operator, client, begin);
            Duration took = Duration.between(begin, Instant.now());
            OperatorPage page = new OperatorPage(findings, operator.description(), api.description(), took);
            write(BenchPart.RESOURCES, page.result(), page.text());
            return findings.bars(MemoryLimit.ofChart());
        }
    }

    private static Findings measure(OperatorUnderTest operator, KubernetesClient client, Instant begin) throws Exception {
        try (TestKubelet kubelet = TestKubelet.on(client).nodes(3).start(); Population population = Population.on(client, kubelet)) {
            say("clusters", begin);
            List<Load> loads = new ArrayList<>();
            Optional<Load> before = Optional.empty();
            for (int resources : RESOURCES) {
                Load load = load(operator, population, resources);
                loads.add(load);
                if (resources == Findings.OF_THE_MEMORY_BAR && BEFORE.isPresent()) {
                    before = Optional.of(before(operator, resources, BEFORE.get()));
                }
                say(Text.of("%d resources: first reconciliation after %.2f s, at most %d MiB, %.1f %% of a core, %d writes, load %.1f", resources, load.median(Start::firstLook),
                        load.peakResident(), load.cpu(), load.requests().writes().all().size(), load.load()), begin);
            }
            return new Findings(loads, before);
        }
    }

    /** One whole maintenance of each kind, in a cluster that has no other, beside whatever else there is. */
    private static List<Way> ways(OperatorUnderTest operator, Population population) throws Exception {
        // the first of a process loads what all others use
        way(operator, population, "warm-up", spec -> { });
        return List.of(way(operator, population, HANDOVER, spec -> { }), way(operator, population, SLOTS, spec -> spec.setDemoteNode(false)));
    }

    private static Way way(OperatorUnderTest operator, Population population, String what, Consumer<NodeMaintenanceSpec> more) throws Exception {
        Maintenances maintenances = population.maintenances(Population.APART);
        String name = "way";
        Instant begin = Instant.now();
        maintenances.on(name, Population.POD, more);
        maintenances.awaitReady(name, Reason.InMaintenance);
        Instant in = Instant.now();
        population.apart().awaitHealthy(Duration.ofSeconds(30));
        Instant leave = Instant.now();
        maintenances.delete(name);
        maintenances.awaitGone(name);
        Instant gone = Instant.now();
        population.apart().awaitHealthy(Duration.ofSeconds(30));
        return new Way(what, seconds(begin, in), operator.requests(begin, in).in(Population.APART).counted(), seconds(leave, gone), operator.requests(leave, gone).in(Population.APART).counted());
    }

    private static Load load(OperatorUnderTest operator, Population population, int resources) throws Exception {
        population.grow(resources);
        List<Way> ways;
        try (OperatorRun run = operator.start()) {
            run.awaitReady();
            population.await(resources);
            ways = ways(operator, population);
            run.end();
        }
        List<Start> starts = new ArrayList<>();
        for (int i = 1; i < STARTS; i++) {
            try (OperatorRun run = operator.start()) {
                starts.add(start(operator, run, population));
                run.end();
            }
        }
        try (OperatorRun run = operator.start()) {
            starts.add(start(operator, run, population));
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            Load load = idle(operator, run, resources, ways, starts);
            run.end();
            return load;
        }
    }

    /** An earlier version beside the same resources, measured in the same way. */
    private static Load before(OperatorUnderTest operator, int resources, Path image) throws Exception {
        try (OperatorRun run = operator.start(image)) {
            run.awaitReady();
            TimeUnit.SECONDS.sleep(SETTLE_SECONDS);
            Load load = idle(operator, run, resources, List.of(), List.of());
            run.end();
            return load;
        }
    }

    /** One more resource is there, that nobody has answered yet: a status is written only where it changes. */
    private static Start start(OperatorUnderTest operator, OperatorRun run, Population population) throws Exception {
        Maintenances maintenances = population.maintenances(Population.namespace(0));
        maintenances.on("fresh", "nobody-0");
        double ready = run.awaitReady().toNanos() / 1e9;
        maintenances.awaitStalled("fresh", Reason.PodNotFound);
        maintenances.delete("fresh");
        maintenances.awaitGone("fresh");
        Requests requests = operator.requests(run.begun(), Instant.now());
        // An informer lists ConfigMaps too, but of all namespaces.
        return new Start(ready, since(run, requests, r -> r.what().equals("list configmaps") && !r.namespace().isEmpty()),
                since(run, requests, r -> r.what().equals("patch nodemaintenances/status")));
    }

    private static double since(OperatorRun run, Requests requests, java.util.function.Predicate<Request> kind) {
        return seconds(run.begun(), requests.first(kind).orElseThrow(() -> new IllegalStateException("it asked only for " + requests.counted())));
    }

    private static Load idle(OperatorUnderTest operator, OperatorRun run, int resources, List<Way> ways, List<Start> starts) throws Exception {
        Instant begin = Instant.now();
        Usage before = Usage.of(run.pid());
        List<Long> resident = new ArrayList<>();
        for (int i = 0; i < WINDOW_SECONDS; i++) {
            TimeUnit.SECONDS.sleep(1);
            resident.add(run.resident());
        }
        Usage after = Usage.of(run.pid());
        Instant end = Instant.now();
        return new Load(resources, Population.state(resources), ways, starts, resident, run.peakResident(),
                100 * (after.cpuSeconds() - before.cpuSeconds()) / seconds(begin, end), after.threads(),
                seconds(begin, end), operator.requests(begin, end), Machine.load());
    }

    private static double seconds(Instant from, Instant to) {
        return Duration.between(from, to).toNanos() / 1e9;
    }

    private static int number(String name, int otherwise) {
        return Optional.ofNullable(System.getenv(name)).map(Integer::parseInt).orElse(otherwise);
    }

    private static void say(String what, Instant begin) {
        System.out.println(what + ": done after " + Duration.between(begin, Instant.now()).toSeconds() + " s");
    }
}
