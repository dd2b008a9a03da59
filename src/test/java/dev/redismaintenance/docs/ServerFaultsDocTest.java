package dev.redismaintenance.docs;

import dev.redismaintenance.cluster.node.ServerFault;
import dev.redismaintenance.cluster.node.ServerFaults;
import dev.redismaintenance.cluster.node.ServerVersion;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ServerFaultsDocTest {
    private static final String PAGE = """
            # Known faults of the servers

            Generated from the code; `ServerFaultsDocTest` fails when it is stale.

            The operator decides by the version of each server. The tables cover the release notes of Valkey 9.0 to 9.2.2 and of
            Redis 8.4 to 8.12.2. Older versions can have the same faults. A series after the last fix has that fix from its start.

            ## Valkey

            %s
            ## Redis

            %s""";

    @Test
    void the_page_of_known_faults_is_current() {
        GeneratedDocs.check(
                Path.of("docs/reference/server-faults.md"), PAGE.formatted(table("valkey"), table("redis")));
    }

    private static String table(String flavour) {
        return "| fault | from | fixed in | what the operator does | source |\n|---|---|---|---|---|\n"
                + ServerFaults.ALL.stream()
                        .filter(fault -> fault.flavour().equals(flavour))
                        .map(ServerFaultsDocTest::row)
                        .collect(Collectors.joining());
    }

    private static String row(ServerFault fault) {
        String fixes = fault.fixedIn().stream().map(ServerVersion::toString).collect(Collectors.joining(", "));
        return "| %s | %s | %s | %s | %s |\n"
                .formatted(
                        fault.effect(),
                        fault.since(),
                        fixes.isEmpty() ? "no known release" : fixes,
                        fault.precaution().sentence(),
                        fault.source());
    }
}
