package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.pod.Listener;
import dev.redismaintenance.kubernetes.pod.ConfigurationReader.Password;
import dev.redismaintenance.kubernetes.pod.ConfigurationReader.TooLarge;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how pods bring a file to their server. {@link ConfigurationReaderIT} compares the syntax with real servers and a shell. */
class ConfigurationReaderTest {
    private static final String MOUNT = "volumeMounts: [{name: conf, mountPath: /conf}]";
    private static final String VOLUME = "volumes: [{name: conf, configMap: {name: conf}}]";
    private static final String PASSWORD = "env: [{name: PW, valueFrom: {secretKeyRef: {name: auth, key: pw}}}]";

    private final Map<String, Map<String, String>> objects = new HashMap<>(Map.of(
            "ConfigMap conf", Map.of("redis.conf", "requirepass s3cret\n", "other.conf", "requirepass other\n"),
            "Secret conf", Map.of("redis.conf", "requirepass s3cret\n"),
            "Secret auth", Map.of("pw", "of-the-secret")));
    private final List<String> read = new ArrayList<>();

    private Map<String, String> keysOf(ReferencedObjects.Name object) {
        read.add(object.toString());
        return objects.getOrDefault(object.toString(), Map.of());
    }

    private static PodSpec pod(String server, String rest) {
        return Serialization.unmarshal(
                "---\n{containers: [{name: server, " + server + "}], " + rest + "}", PodSpec.class);
    }

    private List<String> passwords(PodSpec pod) throws TooLarge {
        return ConfigurationReader.passwords(pod, this::keysOf).stream()
                .map(Password::value)
                .toList();
    }

    private PodSpec withScript(String script) {
        objects.put("ConfigMap conf", Map.of("start.sh", script, "redis.conf", "include /conf/redis.conf\n"));
        return pod("command: [/conf/start.sh], " + MOUNT, VOLUME);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "command: [redis-server, /conf/redis.conf]",
                "command: [/usr/local/bin/valkey-server], args: [/conf/redis.conf, --port, '7000']",
                "args: [/conf/redis.conf]",
                "args: [redis-server, /conf/../conf/./redis.conf]",
                "args: [--save, --include, /conf/redis.conf]",
                "args: ['--include /conf/redis.conf']",
                "workingDir: /conf, command: [redis-server, redis.conf]",
                "command: [redis-server, $(FILE)], env: [{name: DIR, value: /conf}, {name: FILE, value: $(DIR)/redis.conf}]",
                "command: [docker-entrypoint.sh, /conf/redis.conf]",
                "command: [tini, --, gosu, redis, redis-server, /conf/redis.conf]",
                "command: [/bin/bash, -euo, pipefail, -c, 'exec redis-server \"${FILE:-/conf/redis.conf}\"']",
                "command: [sh, -ec], args: ['cp /conf/* /data/ && redis-server /data/redis.conf']",
                "command: [sh, -c, 'cp -r /conf /etc/redis; redis-server /etc/redis/redis.conf']"
            })
    void only_the_file_that_the_command_names_counts(String command) throws TooLarge {
        assertEquals(List.of("s3cret"), passwords(pod(command + ", " + MOUNT, VOLUME)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        mountPath: /etc/r/                            | secret: {secretName: conf}                                          | Secret
        mountPath: /etc/r/redis.conf, subPath: redis.conf | configMap: {name: conf}                                         | ConfigMap
        mountPath: /etc        | configMap: {name: conf, items: [{key: redis.conf, path: r/redis.conf}]}                    | ConfigMap
        mountPath: /etc/r, subPath: a | configMap: {name: conf, items: [{key: redis.conf, path: a/redis.conf}]}             | ConfigMap
        mountPath: /etc/r      | projected: {sources: [{secret: {name: auth}}, {configMap: {name: conf}}]}                  | ConfigMap
        mountPath: /etc/r      | projected: {sources: [{secret: {name: conf, items: [{key: redis.conf, path: redis.conf}]}}]} | Secret
        """)
    void each_kind_of_mount_is_followed_and_its_key_is_named(String mount, String volume, String kind) throws TooLarge {
        PodSpec pod = pod(
                "args: [/etc/r/redis.conf], volumeMounts: [{name: v, " + mount + "}]",
                "volumes: [{name: v, " + volume + "}]");
        List<Password> found = ConfigurationReader.passwords(pod, this::keysOf);
        assertEquals(List.of(new Password("s3cret", kind + " conf, key redis.conf")), found);
        assertFalse(found.toString().contains("s3cret"));
    }

    @Test
    void a_key_that_the_items_leave_out_and_a_file_of_a_sidecar_do_not_count() throws TooLarge {
        String hidden = "volumes: [{name: conf, configMap: {name: conf, items: [{key: none, path: none}]}}]";
        assertEquals(List.of(), passwords(pod("args: [/conf/redis.conf], " + MOUNT, hidden)));
        read.clear();
        assertEquals(
                List.of(),
                passwords(pod("command: [redis-server, /conf/redis.conf]}, {name: sidecar, " + MOUNT, VOLUME)));
        assertEquals(List.of(), read);
    }

    @Test
    void a_variable_in_the_file_is_the_password_itself_and_its_secret_is_not_read() throws TooLarge {
        objects.put("ConfigMap conf", Map.of("redis.conf", "requirepass ${PW}\n"));
        assertEquals(List.of("${PW}"), passwords(pod("args: [/conf/redis.conf], " + PASSWORD + ", " + MOUNT, VOLUME)));
        assertEquals(List.of("ConfigMap conf"), read);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', quoteCharacter = '~', textBlock = """
        cp /in/redis.conf /out/                                                        ! $PW
        cp /in/redis.conf /out/redis.conf; echo "requirepass $PW" >> /out/redis.conf   ! of-the-secret
        envsubst < /in/redis.conf > /out/redis.conf                                    ! of-the-secret
        envsubst "\\$OTHER" < /in/redis.conf > /out/redis.conf                         ! $PW
        cat /in/redis.conf | sed "s/.PW/$(PW)/" | tee /out/redis.conf                  ! of-the-secret
        echo "requirepass $PW" > /tmp/redis.conf                                       !
        echo "requirepass $(vault read password)" > /out/redis.conf                    !
        """)
    void an_init_container_counts_with_what_it_writes_to_a_shared_volume(String script, String expected)
            throws TooLarge {
        objects.put("ConfigMap conf", Map.of("redis.conf", "requirepass $PW\n"));
        PodSpec pod = pod(
                "args: [/etc/redis.conf], volumeMounts: [{name: work, mountPath: /etc/redis.conf, subPath: redis.conf}]",
                """
                volumes: [{name: conf, configMap: {name: conf}}, {name: work, emptyDir: {}}],
                initContainers: [{name: init, command: [sh, -c, '%s'], %s,
                  volumeMounts: [{name: conf, mountPath: /in}, {name: work, mountPath: /out}]}]""".formatted(script, PASSWORD));
        assertEquals(Optional.ofNullable(expected).stream().toList(), passwords(pod));
    }

    @Test
    void behind_a_script_of_the_image_each_mounted_configuration_file_is_a_candidate() throws TooLarge {
        objects.put(
                "ConfigMap conf",
                Map.of("redis.conf", "requirepass a", "sentinel.conf", "requirepass b", "notes", "requirepass c"));
        PodSpec pod = pod("command: [/opt/run.sh], " + MOUNT, VOLUME);
        assertEquals(List.of("a"), passwords(pod));
        assertEquals(Optional.empty(), ConfigurationReader.listener(pod, this::keysOf));
    }

    @Test
    void the_token_of_the_service_account_is_no_reason_to_read_a_pod() {
        PodSpec pod = pod(
                "volumeMounts: [{name: api, mountPath: /var/run/secrets/kubernetes.io/serviceaccount}]",
                "volumes: [{name: api, projected: {sources: [{configMap: {name: kube-root-ca.crt}}]}}]");
        assertFalse(ServerContainerReader.mayHaveFile(pod, pod.getContainers().getFirst()));
    }

    @Test
    void port_and_tls_files_come_from_the_file_and_the_arguments_win() throws TooLarge {
        objects.put("Secret tls", Map.of("tls.crt", "certificate", "tls.key", "key"));
        objects.put("ConfigMap conf", Map.of("redis.conf", """
                port 6379
                TLS-PORT 7000
                tls-cert-file "/tls/tls.crt"
                tls-key-file /tls/tls.key
                tls-ca-cert-file /tls/no-such-file
                """));
        PodSpec pod = pod(
                "args: [/conf/redis.conf, --port, '0'], volumeMounts: [{name: conf, mountPath: /conf}, {name: tls, mountPath: /tls}]",
                "volumes: [{name: conf, configMap: {name: conf}}, {name: tls, secret: {secretName: tls}}]");
        Listener listener = ConfigurationReader.listener(pod, this::keysOf).orElseThrow();
        assertEquals(7000, listener.port());
        assertTrue(listener.tls());
        assertEquals(
                "tls.key",
                listener.files().key().orElseThrow().keys().getFirst().key());
        assertEquals(Optional.empty(), listener.files().authority());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '!', textBlock = """
        redis-server /conf/redis.conf    ! includes more than 64 files
        /conf/start.sh                   ! nested more than 32 deep
        f() { f; }; f                    ! nested more than 32 deep
        """)
    void what_refers_to_itself_ends_at_a_limit(String script, String limit) {
        String message = assertThrows(TooLarge.class, () -> passwords(withScript(script)))
                .getMessage();
        assertTrue(message.contains(limit), message);
    }

    @Test
    void a_script_that_grows_nests_or_backtracks_without_bound_ends_at_a_limit() {
        List<String> scripts = List.of(
                "A=s3cret\n" + "A=$A$A\n".repeat(60),
                "echo s3cret > f\n" + "cat f f > g; cp g f\n".repeat(60),
                "(".repeat(100_000),
                "echo " + "\"$(".repeat(100_000),
                "a() { :; }; b() { %s}; c() { %s}; d() { %s}; d"
                        .formatted("a; ".repeat(999), "b; ".repeat(999), "c; ".repeat(999)),
                "echo " + "a".repeat(5000) + " | sed 's/.*.*.*.*.*b/c/'");
        scripts.forEach(script -> assertFalse(assertThrows(TooLarge.class, () -> passwords(withScript(script)))
                .getMessage()
                .contains("s3cret")));
    }

    @Test
    void a_file_as_large_as_the_commented_default_is_within_the_limits() throws TooLarge {
        objects.put(
                "ConfigMap conf",
                Map.of("redis.conf", "# requirepass foobared, and why\n".repeat(4000) + "requirepass WORD\n"));
        String script =
                "cp /conf/redis.conf .; " + "sed -i s/WORD/s3cret/ redis.conf; ".repeat(15) + "redis-server redis.conf";
        assertEquals(List.of("s3cret"), passwords(pod("command: [sh, -c, '" + script + "'], " + MOUNT, VOLUME)));
    }

    @Test
    void no_garbled_script_makes_the_reader_fail() throws TooLarge {
        List<String> pieces = List.of(
                ("$ ( ) { } ' \" ` \\ < << > | & ; # = * [ ] / - -c -e -i @ 1 s/ a=( ${ $( :- \n \n if fi case esac "
                                + "sed cp cat echo printf sh set -- shift exec redis-server --user default --dir f() é \uD83D")
                        .split(" "));
        Random random = new Random(1);
        PodSpec pod = withScript("");
        for (int i = 0; i < 5000; i++) {
            String script = random.ints(random.nextInt(14), 0, pieces.size())
                    .mapToObj(piece -> pieces.get(piece) + (random.nextBoolean() ? " " : ""))
                    .collect(Collectors.joining());
            objects.put("ConfigMap conf", Map.of("start.sh", script));
            assertEquals(List.of(), passwords(pod), script);
        }
    }
}
