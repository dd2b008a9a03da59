package dev.redismaintenance.tools.bench;

import dev.redismaintenance.ground.ApiServer;
import dev.redismaintenance.ground.EmbeddedApiServer;
import dev.redismaintenance.ground.TestKubelet;
import dev.redismaintenance.tools.ToolProcess;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;

/** {@code make bench}: measures on each server version, writes the page and the plots, and checks the bars when asked to. */
public final class Bench {
    private final Options options;
    /** Before anything is written: it says whether files differ from the commit. */
    private final String code = Machine.commit();

    private Bench(Options options) {
        this.options = options;
    }

    public static void main(String[] args) throws Exception {
        Options options = Options.fromEnvironment();
        if (options.parts().equals(List.of("page"))) {
            List<Kept> all = Kept.all(options.directory());
            new Bench(options).write(all, Results.of(all));
            return;
        }
        ToolProcess.run(() -> new Bench(options).run());
    }

    private boolean run() throws Exception {
        try (ApiServer api = EmbeddedApiServer.start(); KubernetesClient client = api.client();
                TestKubelet kubelet = TestKubelet.on(client).nodes(3).start()) {
            for (String server : options.servers()) {
                Instant begin = Instant.now();
                Results results = new Results();
                measure(server, client, kubelet, results);
                keep(server, Duration.between(begin, Instant.now()), results);
            }
        }
        List<Kept> all = Kept.all(options.directory());
        Results results = Results.of(all);
        write(all, results);
        Ratio.all(options, results).forEach(System.out::println);
        List<Bar> bars = Bar.all(options, results);
        bars.forEach(System.out::println);
        System.out.println("written to " + options.directory());
        return !options.check() || bars.stream().allMatch(Bar::held);
    }

    private void measure(String server, KubernetesClient client, TestKubelet kubelet, Results results) throws Exception {
        String image = Options.image(server);
        if (options.parts().contains("slots")) {
            new Match(options, server, new Stages(client, kubelet, image, options.megabytes(), 0), results).play(stage -> slotMoves(stage, client));
        }
        if (options.parts().contains("spare")) {
            new Match(options, server, new Stages(client, kubelet, image, options.megabytes(), 1), results)
                    .play(stage -> List.of(new FullResync(), new SpareFirst()));
        }
        if (options.parts().contains("handover")) {
            try {
                new Handovers(server, client, kubelet, results).run(options.rounds());
            } catch (TimeoutException | IllegalStateException e) {
                results.failed(server, "handover", e);
            }
        }
    }

    /** Those that the server knows. */
    private List<Contender> slotMoves(Stage stage, KubernetesClient client) {
        List<Contender> contenders = new ArrayList<>(List.of(new Idle(), new OurMove(1)));
        if (HandAtomic.knownTo(stage)) {
            contenders.add(new HandAtomic());
            contenders.add(new OurMove(2));
            contenders.add(CliReshard.atomic());
            contenders.add(CliReshard.atomicInSmallJobs(options.megabytes() * 1_000_000L / Loader.VALUE_BYTES));
        } else {
            contenders.add(CliReshard.pipelined());
        }
        if (ManualSlotImport.isSupported(stage)) {
            contenders.add(new ManualSlotImport());
        }
        contenders.add(new WholeMaintenance(client));
        return contenders;
    }

    private void keep(String server, Duration took, Results results) throws IOException {
        String now = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm").format(ZonedDateTime.now(ZoneOffset.UTC));
        new Kept(server, now, took.toSeconds(), code, Machine.description(), options.commandLine(server), results.moves(), results.outages(), results.failures())
                .write(options.directory());
    }

    /** Of all servers, also those that were measured some other time. */
    private void write(List<Kept> all, Results results) throws IOException {
        Options shown = options.showing(all.stream().map(Kept::server).toList(),
                (int) Math.round(results.moves().stream().mapToLong(Measurement::bytes).max().orElse(0) / 1e6));
        if (!results.moves().isEmpty()) {
            Files.writeString(options.directory().resolve("moves.svg"), new MovesPlot(shown, results).text());
        }
        if (!results.outages().isEmpty()) {
            Files.writeString(options.directory().resolve("handover.svg"), new HandoverPlot(shown, results).text());
        }
        Files.writeString(options.directory().resolve("README.md"), new Page(shown, results, all).text());
    }
}
