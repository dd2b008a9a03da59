package dev.redismaintenance.tools.bench;

import dev.redismaintenance.ground.Traffic;
import dev.redismaintenance.server.atomic.JobSize;
import java.io.IOException;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** The results as a page to read; generated, never edited. */
final class Page {
    private static final String METHOD = """

            ## Method

            The client, the servers and the program that moves the slots share one machine. Each server version has a run of its own, so
            compare figures only within one version. `make bench` writes this page; do not edit it.

            %s
            One client works on all slots during every measurement. It sends about %d operations a second, and half of them are writes. It
            follows `MOVED`, `ASK` and `TRYAGAIN`, and its latencies include these redirections. At the end, it checks every acknowledged
            write.

            The servers run with `save ""`, `appendonly no` and `repl-diskless-sync-delay 0`. The default delay would add 5 seconds to
            each full copy.
            """;
    private static final String MOVES = """

            ## Moving a shard

            The cluster has three primaries and no replicas. The first one holds the data: random values of %d bytes, which do not
            compress. *Out* moves half of its slots to each of the other two, and *back* returns them. The contenders take turns on the
            same servers, and their order is reversed in every second round. The operator's code has one round to warm up.

            Before each measurement, all nodes agree and none is saving or freeing memory. The servers also forget their past migrations,
            which would slow Valkey 9 down. They run with `cluster-allow-replica-migration no`. `cluster-node-timeout` is 15000, or 5000
            where a spare takes over.

            | contender | what is timed |
            |---|---|
            | `idle` | Nothing moves. This row shows the client's usual latency. |
            | `ours` | The operator's code counts the keys and moves the slots, one transfer at a time. It runs in the client's process. |
            | `ours-2` | The same with `maxConcurrentMoves: 2`. |
            | `maintenance` | A whole maintenance: from creating the resource to `Ready=True`, and from deleting it until it is gone. |
            | `cli-pipeline` | The servers' tool, once for each target: `--cluster reshard --cluster-pipeline 1000`. `redis-cli` 8.8 has \
            no atomic mode. |
            | `cli-atomic` | `valkey-cli --cluster reshard --cluster-use-atomic-slot-migration`, once for each target. |
            | `cli-atomic-small` | The same, once for every %,d keys. That is the size of the operator's jobs. |
            | `atomic-together` | `CLUSTER MIGRATESLOTS` by hand, with one job for each target. Both jobs start at once. |
            | `import-by-hand` | `CLUSTER MIGRATION IMPORT` by hand, with one task for each target in turn. |
            | `resync` | An empty replica gets a full copy. This is the lower limit for the time of `ours-spare`. |
            | `ours-spare` | A spare node becomes a replica, gets its copy and takes over, until all nodes know that. |

            ### Job size on Valkey 9

            `ours` and `ours-2` are made to migrate atomically on Valkey 9.1. The operator itself does so only from 9.1.5 on, because of
            [faults of the earlier versions](../reference/server-faults.md). On those, a maintenance moves slots key by key.

            A Valkey source accepts no writes while it deletes the keys of a finished job, so a larger job means a longer pause. The tool
            moves all slots of a target in one job. The operator limits a job to %,d keys, so its pauses do not grow with the number of
            keys in the shard. Each job costs time, because the source forks only at the next tick of its 100 ms timer. `cli-atomic-small`
            shows the same cost in the tool.

            The operator [changes two settings](../slot-migration.md#changed-settings) of Valkey 9 during the move. The other contenders
            run with the defaults.

            ### Rates and latencies

            Rates, p50 and p99 are medians of the rounds. The seconds in brackets were spent on counting keys, and are part of the time.
            *Load* is the machine's average over a minute. *Stolen* is the share of CPU time that went to other virtual machines. Both are
            of the worst round.

            ![The rate of each contender on each server](moves.svg)
            """;
    private static final String HANDOVERS = """

            ## Stopping a primary

            The cluster has three primaries with a replica each, and 100 MB of data. `cluster-node-timeout` is 5000. The default of 15000
            would make the outages after SIGTERM and SIGKILL longer. The servers are local processes, so a stopped server refuses
            connections at once. [Drains on Kubernetes](drain.md) also cover replicas that are missing or not in sync.

            | way | what happens |
            |---|---|
            | operator | The operator's code orders the failover and waits until all nodes know the new primary. SIGTERM follows at once. |
            | preStop hook | [`prestop.sh`](../prestop-hook.md) orders the failover and waits for two more seconds. Then SIGTERM follows. |
            | shutdown-on-sigterm failover | The server gets SIGTERM, and tells its replica to take over as it exits. Of these servers, \
            only Valkey 9 has this setting. |
            | SIGTERM, SIGKILL | The server stops, and the cluster elects the replica after the node timeout. |

            *Without a write* is the longest time in which no write to a shard succeeded. *Errors for* is the time from the first failed
            operation to the last. The client does not repeat a failed operation, so each connection that the stopping server closes can
            cause an error.

            ![The longest time without a write for each way](handover.svg)

            | server | way | without a write | slowest successful write, ms | errors | errors for | lost writes | load |
            |---|---|---|---|---|---|---|---|
            """;

    private final Options options;
    private final Results results;
    private final List<Kept> kept;

    Page(Options options, Results results, List<Kept> kept) {
        this.options = options;
        this.results = results;
        this.kept = kept;
    }

    String text() throws IOException {
        StringBuilder page = new StringBuilder("# Benchmarks\n");
        page.append(new ServerBenchResult(options.servers(), results).text());
        if (!results.failures().isEmpty()) {
            page.append("\nThese contenders failed, so their figures are missing or incomplete:\n\n");
            results.failures().forEach(failure -> page.append("- ").append(failure.replace('\n', ' ')).append('\n'));
        }
        page.append(OtherPages.in(options.directory()));
        page.append(Text.of(METHOD, runs(), Match.CLIENT_OPS));
        if (!results.moves().isEmpty()) {
            page.append(Text.of(MOVES, Loader.VALUE_BYTES, JobSize.KEYS, JobSize.KEYS));
            options.servers().stream().filter(server -> !results.contenders(server).isEmpty()).forEach(server -> moves(server, page));
        }
        if (!results.outages().isEmpty()) {
            outages(page);
        }
        return page.toString();
    }

    private String runs() {
        return Markdown.table(List.of("server", "date, UTC", "took", "commit", "command", "machine"), kept.stream()
                .map(one -> List.of(Options.title(one.server()), one.when(), one.seconds() + " s", one.code(), "`" + one.command() + "`",
                        one.machine()))
                .toList());
    }

    private void moves(String server, StringBuilder page) {
        page.append("\n#### ").append(Options.title(server)).append("""


                | contender | way | MB | seconds, each round | MB/s | rate / resync | p50 ms | p99 ms | worst ms, each round | errors | \
                lost | load | stolen % |
                |---|---|---|---|---|---|---|---|---|---|---|---|---|
                """);
        for (String contender : results.contenders(server)) {
            for (Direction direction : Direction.values()) {
                List<Measurement> runs = results.of(server, contender, direction);
                if (!runs.isEmpty()) {
                    page.append(row(server, contender, direction, runs));
                }
            }
        }
    }

    private String row(String server, String contender, Direction direction, List<Measurement> runs) {
        double counting = results.median(server, contender, direction, Measurement::counting).orElse(0);
        double rate = results.rate(server, contender, direction).orElse(0);
        double bound = results.rate(server, Ratio.RESYNC, Direction.OUT).orElse(0);
        return Text.of("| %s | %s | %d | %s%s | %s | %s | %s %s | %d | %d | %.1f | %.1f |%n", contender, direction,
                runs.get(0).bytes() / 1_000_000, each(runs, "%.2f", Measurement::seconds), counting > 0 ? Text.of(" (%.2f)", counting) : "",
                rate > 0 ? Text.of("%.1f", rate) : "",
                rate > 0 && bound > 0 ? Text.of("%.2f", rate / bound) : "", latencies(server, contender, direction),
                each(runs, "%.1f", m -> Text.millis(m.client().felt().worst())),
                runs.stream().mapToLong(m -> m.client().failed()).sum(), runs.stream().mapToLong(m -> m.client().lost()).sum(),
                runs.stream().mapToDouble(Measurement::load).max().orElse(0), runs.stream().mapToDouble(Measurement::stolen).max().orElse(0));
    }

    private static String each(List<Measurement> runs, String format, ToDoubleFunction<Measurement> value) {
        return runs.stream().map(m -> Text.of(format, value.applyAsDouble(m))).collect(Collectors.joining(" "));
    }

    private String latencies(String server, String contender, Direction direction) {
        return Text.of("%.2f | %.2f |", results.median(server, contender, direction, m -> Text.millis(m.client().felt().p50())).orElse(0),
                results.median(server, contender, direction, m -> Text.millis(m.client().felt().p99())).orElse(0));
    }

    private void outages(StringBuilder page) {
        page.append(HANDOVERS);
        for (Outage o : results.outages()) {
            Traffic.Report client = o.client();
            page.append(Text.of("| %s | %s | %.3f s | %.1f | %d | %.3f s | %d | %.1f |%n", Options.title(o.server()), o.way(),
                    Text.seconds(client.longestGap()),
                    Text.millis(client.felt().worstWrite()), client.failed(), Text.seconds(client.felt().errorWindow()),
                    client.lost(), o.load()));
        }
    }
}
