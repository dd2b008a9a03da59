package dev.redismaintenance.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the generated commands in a real shell. A fake kubectl runs the script of {@code kubectl exec} locally, and a
 * fake client prints what it receives.
 */
class CliCommandTest {
    @TempDir
    Path bin;

    private String run(String container) throws Exception {
        PodFacts pod = new PodsAndSecrets()
                .add(
                        "cache-0",
                        "127.0.0.1",
                        "containers: [{name: server, ports: [{containerPort: 7000}], " + container + "}]");
        Member server = new Member(
                new NodeId("1".repeat(40)),
                new Address("127.0.0.1", 1),
                Role.PRIMARY,
                Optional.empty(),
                SlotRanges.NONE,
                0,
                false,
                true,
                false,
                Optional.of(pod),
                Optional.empty(),
                Optional.empty());
        script("kubectl", "while [ \"$1\" != -- ]; do shift; done; shift; exec \"$@\"");
        script("redis-cli", "printf '[%s]' \"$REDISCLI_AUTH\" \"$@\"");
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", CliCommand.on(List.of(server), "CLUSTER FAILOVER"))
                .redirectErrorStream(true);
        shell.environment().merge("PATH", bin.toString(), (rest, first) -> first + ":" + rest);
        shell.environment().put("REDIS_PASSWORD", "a b'$c");
        shell.environment().remove("REDISCLI_AUTH");
        return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }

    private void script(String name, String text) throws IOException {
        Files.writeString(bin.resolve(name), "#!/bin/sh\n" + text + "\n");
        assertTrue(bin.resolve(name).toFile().setExecutable(true));
    }

    @Test
    void the_client_logs_in_with_the_password_of_its_container() throws Exception {
        assertEquals(
                "[a b'$c][-p][7000][CLUSTER][FAILOVER]",
                run("env: [" + PodsAndSecrets.variable("REDIS_PASSWORD", "auth", "pw") + "]"));
    }

    @Test
    void text_from_the_spec_of_the_pod_stays_text() throws Exception {
        String output = run("env: [" + PodsAndSecrets.variable("REDIS_PASSWORD", "auth", "pw")
                + ", {name: REDIS_USER, value: \"x'; echo `id` '\"}, "
                + "{name: REDIS_TLS_ENABLED, value: 'yes'}, {name: REDIS_TLS_CA_FILE, value: '/a b/$(id)'}]");

        assertEquals(
                "[a b'$c][-p][7000][--user][x'; echo `id` '][--tls][--cacert][/a b/$(id)][CLUSTER][FAILOVER]", output);
    }
}
