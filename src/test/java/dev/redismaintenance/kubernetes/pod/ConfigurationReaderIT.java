package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.FreePort;
import dev.redismaintenance.ground.Servers;
import dev.redismaintenance.kubernetes.pod.ConfigurationReader.Password;
import dev.redismaintenance.tier.Variants;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisDataException;

/** Starts real servers from files and scripts, and logs in with the first password that the operator finds in them. */
class ConfigurationReaderIT {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String VARIABLE = "of the variable";

    private static final List<String> FILES = List.of(
            "requirepass plain",
            "# requirepass commented\r\n\r\n \tRequirePass\tcrlf \r\n",
            "requirepass first\nrequirepass last\n  #requirepass commented\n",
            "requirepass a#b",
            "requirepass #hash",
            "requirepass back\\slash\\n",
            "requirepass \"two words \\\"q\\\" \\\\ \\x41\\xc3\\xa9\\t\\z\\xZZ\"",
            "requirepass 'it\\'s \\n \"raw\"'",
            "requirepass half\"way quoted\"",
            "\"requirepass\" \" blanks \"",
            "requirepass pässwörd-密码\u00a0",
            "requirepass " + "long".repeat(100),
            "requirepass ${PW}",
            "requirepass \"$(PW)\"",
            "requirepass early\ninclude CONF/a.inc",
            "include CONF/a.inc\nrequirepass late",
            "include CONF/*.inc",
            "dir CONF\ninclude b.inc",
            "user default on >by-user ~* &* +@all\nrequirepass replaced",
            "USER default on >old <old >gone resetpass \">the one\" allcommands",
            "user app on >of-app +@all\nrequirepass of-default",
            "aclfile CONF/users.acl");

    private static final List<String> SCRIPTS = List.of(
            "exec redis-server CONF/a.inc OPTIONS --requirepass \"$PW\"",
            "set -- redis-server CONF/a.inc OPTIONS\n# it's a comment\nexec \"$@\"",
            "cp CONF/a.inc my.conf && sed -i -e \"s|^requirepass .*|requirepass \\\"${PW}\\\"|\" my.conf\n"
                    + "exec redis-server ./my.conf OPTIONS",
            "sed 's/of-a/x&y/g; s/y$/z/' CONF/a.inc > my.conf 2>/dev/null; exec redis-server my.conf OPTIONS",
            "cat > my.conf <<EOF\ninclude CONF/a.inc\nrequirepass \"$PW \\$\"\nEOF\nexec redis-server my.conf OPTIONS",
            "cat <<-'EOF' >my.conf\n\trequirepass $PW\n\tEOF\nexec redis-server my.conf OPTIONS",
            "{\n cat CONF/b.inc\n printf '%s \"%s\"\\n' requirepass \"$(cat CONF/word)\"\n} >> my.conf\n"
                    + "exec redis-server \\\n my.conf OPTIONS",
            "start() {\n exec redis-server \"$1\" OPTIONS\n}\nF=${NONE:-CONF}/b.inc\nif [ -f \"$F\" ]; then start $F; fi",
            "case \"$(hostname)\" in\n *-0|x) F=CONF/a.inc ;;\n *) F=CONF/a.inc ;;\nesac\nexec redis-server $F OPTIONS",
            "ARGS=(\"CONF/a.inc\")\nARGS+=(--include\n CONF/b.inc)\nexec redis-server \"${ARGS[@]}\" OPTIONS",
            "eval \"echo \\\"$(cat CONF/template)\\\"\" > my.conf; exec redis-server my.conf OPTIONS",
            "exec redis-server - OPTIONS < CONF/b.inc");

    @TempDir
    private Path folder;

    @ParameterizedTest
    @Variants({"valkey:9.1", "redis:7.0", "redis:8.0", "redis:8.8", "valkey:8.1"})
    void a_file_is_read_as_the_server_reads_it(String image) throws Exception {
        for (String file : FILES) {
            assertLogsIn(image, file, "exec redis-server CONF/redis.conf OPTIONS");
        }
    }

    @Test
    void a_script_is_followed_as_the_shell_runs_it() throws Exception {
        for (String script : SCRIPTS) {
            assertLogsIn("redis:8.0", "", script);
        }
    }

    private void assertLogsIn(String image, String file, String script) throws Exception {
        Path work = Files.createTempDirectory(folder, "work");
        Path mount = Files.createDirectory(work.resolve("conf"));
        int port = FreePort.at(LOOPBACK);
        Map<String, String> keys = new HashMap<>(Map.of(
                "redis.conf", file,
                "start.sh", script.replace("OPTIONS", "--bind " + LOOPBACK + " --port " + port),
                "a.inc", "requirepass of-a\n",
                "b.inc", "requirepass of-b\n",
                "word", "of the file\n",
                "template", "requirepass '${PW}'",
                "users.acl", "user app on >of-app +@all\nuser default on >\"of-acl\" +@all\n"));
        keys.replaceAll((key, text) -> text.replace("CONF", mount.toString()));
        for (Map.Entry<String, String> key : keys.entrySet()) {
            Files.writeString(mount.resolve(key.getKey()), key.getValue());
        }
        PodSpec pod = Serialization.unmarshal("""
                volumes: [{name: conf, configMap: {name: conf}}]
                containers:
                - {name: server, workingDir: %s, command: [bash, %s/start.sh], env: [{name: PW, value: %s}],
                   volumeMounts: [{name: conf, mountPath: %2$s}]}
                """.formatted(work, mount, VARIABLE), PodSpec.class);
        List<Password> found = ConfigurationReader.passwords(pod, object -> keys);
        assertEquals(
                port,
                ConfigurationReader.listener(pod, object -> keys).orElseThrow().port(),
                script);

        Process server = start(image, work, pod.getContainers().getFirst().getCommand());
        try {
            Awaitility.await(file + script)
                    .pollInterval(Duration.ofMillis(20))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !server.isAlive()
                            || Files.readString(work.resolve("log")).contains("Ready to accept"));
            assertTrue(server.isAlive(), file + script + Files.readString(work.resolve("log")));
            try (Jedis client = new Jedis(LOOPBACK, port)) {
                assertThrows(JedisDataException.class, client::ping, file + script);
                assertEquals(
                        "OK",
                        assertDoesNotThrow(() -> client.auth(found.getFirst().value()), file + script));
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static Process start(String image, Path work, List<String> command) throws Exception {
        Path program = Files.writeString(
                work.resolve("redis-server"), "#!/bin/sh\nexec " + Servers.installed(image) + " \"$@\"\n");
        assertTrue(program.toFile().setExecutable(true));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(work.resolve("log").toFile());
        builder.environment().put("PW", VARIABLE);
        builder.environment().put("PATH", work + ":" + System.getenv("PATH"));
        return builder.start();
    }
}
