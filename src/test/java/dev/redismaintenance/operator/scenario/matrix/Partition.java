package dev.redismaintenance.operator.scenario.matrix;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.NetworkInterface;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Drops the packets between one server and other servers. Clients and the operator still reach all servers. */
final class Partition implements AutoCloseable {
    private final List<String> rules;

    private Partition(List<String> rules) {
        this.rules = rules;
        if (!inOwnNetwork()) {
            throw new IllegalStateException(
                    "Packets are dropped only in a network that the test has made. Run make failure-matrix.");
        }
        apply("-A");
    }

    /** Stops the replication stream, and leaves the cluster bus alone. */
    static Partition ofStream(String primary, List<String> replicas) {
        return new Partition(replicas.stream()
                .map(replica -> "-s " + primary + " -d " + replica + " -p tcp --sport 6379")
                .toList());
    }

    /**
     * Cuts the server off from the other servers.
     *
     * @param migrateTargets the servers that the keys of a {@code MIGRATE} must not reach
     */
    static Partition of(String server, List<String> others, List<String> migrateTargets) {
        List<String> rules = new ArrayList<>();
        for (String other : others) {
            rules.add("-s " + server + " -d " + other);
            rules.add("-s " + other + " -d " + server);
        }
        // The connection of MIGRATE ignores bind-source-addr, so it comes from 127.0.0.1 like a client's. The rule
        // therefore recognises its packets by the command RESTORE-ASKING, which MIGRATE sends to the target.
        migrateTargets.forEach(
                target -> rules.add("-s 127.0.0.1 -d " + target + " -m string --algo bm --string RESTORE-ASKING"));
        return new Partition(rules);
    }

    /**
     * Returns whether this JVM runs in Linux namespaces of its own: it has PID 1, and sees only the loopback interface.
     */
    static boolean inOwnNetwork() {
        try {
            return Boolean.getBoolean(FailureMatrix.OWN_NETWORK)
                    && ProcessHandle.current().pid() == 1
                    && NetworkInterface.networkInterfaces()
                            .allMatch(i -> i.getName().equals("lo"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        apply("-D");
    }

    private void apply(String action) {
        String input = rules.stream()
                .map(rule -> action + " INPUT " + rule + " -j DROP\n")
                .collect(Collectors.joining("", "*filter\n", "COMMIT\n"));
        try {
            Process process = new ProcessBuilder("iptables-restore", "--noflush", "--wait")
                    .redirectErrorStream(true)
                    .start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(input.getBytes(StandardCharsets.US_ASCII));
            }
            String said = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException("iptables-restore failed: " + said);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
