package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which keys of which Secrets are found in the spec of a pod. In the expected values, a question mark follows a
 * key that the Secret may lack.
 */
class PasswordReaderTest {
    private static final String FROM_AUTH = "valueFrom: {secretKeyRef: {name: auth, key: pw}}";

    private static String found(String spec) {
        return PasswordReader.read(Serialization.unmarshal("---\n" + spec, PodSpec.class)).stream()
                .map(source -> source.secret() + "/" + source.key() + (source.certain() ? "" : "?"))
                .collect(Collectors.joining(" "));
    }

    private static String ofServer(String container) {
        return found("containers: [{name: server, " + container + "}]");
    }

    @ParameterizedTest
    @CsvSource({"redis, REDIS", "valkey, VALKEY"})
    void a_pod_like_bitnamis_has_a_file_below_a_mount_path_with_a_trailing_slash(String product, String prefix) {
        assertEquals("mine/renamed", found("""
                containers:
                  - name: metrics
                    image: bitnami/redis-exporter:1
                    env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: exporter, key: pw}}}]
                  - name: cache
                    image: docker.io/bitnami/%1$s-cluster:8
                    command: [/bin/bash, -c]
                    args: [/opt/bitnami/scripts/%1$s-cluster/run.sh]
                    env:
                      - {name: %2$s_TLS_AUTH_CLIENTS, value: "no"}
                      - {name: %2$s_PASSWORD_FILE, value: /opt/bitnami/%1$s/secrets/%1$s-password}
                    volumeMounts: [{name: password, mountPath: /opt/bitnami/%1$s/secrets/}]
                volumes: [{name: password, secret: {secretName: mine, items: [{key: renamed, path: %1$s-password}]}}]
                """.formatted(product, prefix)));
    }

    @ParameterizedTest
    @CsvSource({"redis, REDIS", "valkey, VALKEY"})
    void a_pod_like_cloudpirates_has_two_variables_for_one_key(String product, String prefix) {
        assertEquals("auth/pw", found("""
                initContainers:
                  - name: init
                    env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: of-init, key: pw}}}]
                containers:
                  - name: cache
                    command: [/bin/sh, -c, 'exec %s-server "$CONFIG_FILE"']
                    env: [{name: %s_PASSWORD, %s}, {name: REDISCLI_AUTH, %3$s}]
                  - name: metrics
                """.formatted(product, prefix, FROM_AUTH)));
    }

    @Test
    void the_secrets_of_sidecars_and_init_containers_do_not_count() {
        String other = "{name: other, env: [{name: REDIS_PASSWORD, " + FROM_AUTH + "}]}";
        assertEquals(
                "", found("initContainers: [" + other + "]\ncontainers: [{name: a, image: 'redis:8'}, " + other + "]"));
        assertEquals("", found("containers: [{name: unknown}, " + other + "]"));
    }

    @Test
    void of_two_containers_with_the_servers_image_the_one_with_the_port_counts() {
        assertEquals("auth/pw", found("""
                containers:
                  - {name: backup, image: 'redis:8', command: [backup.sh], envFrom: [{secretRef: {name: other}}]}
                  - {name: a, image: 'redis:8', command: [run.sh], ports: [{containerPort: 6379}], env: [{name: PASSWORD, %s}]}
                """.formatted(FROM_AUTH)));
    }

    @ParameterizedTest
    @CsvSource({
        "REDIS_PASSWORD, auth/pw",
        "VALKEYCLI_AUTH, auth/pw",
        "CACHE_PASS, auth/pw",
        "REDIS_MASTER_PASSWORD, ''",
        "REDIS_SENTINEL_PASSWORD, ''",
        "REDIS_TLS_KEY_FILE_PASS, ''",
        "BYPASS, ''",
        "LICENCE, ''"
    })
    void a_variable_counts_if_its_name_may_mean_the_servers_password(String name, String expected) {
        assertEquals(expected, ofServer("env: [{name: " + name + ", " + FROM_AUTH + "}]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '~',
            value = {
                "args: [--requirepass, $(WORD)]",
                "command: [sh, -c, 'redis-server --requirepass \"${WORD}\"']",
                "command: [sh, -c, 'echo \"requirepass $WORD\" >> redis.conf']"
            })
    void the_variable_that_follows_requirepass_comes_first_whatever_its_name(String command) {
        assertEquals(
                "auth/pw usual/pw",
                ofServer(command + ", env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: usual, key: pw}}}, "
                        + "{name: WORD, " + FROM_AUTH + "}]"));
    }

    @ParameterizedTest
    @CsvSource({"$(cat /run/auth/pw)", "$(< /run/auth/pw)", "`cat $WHERE`"})
    void a_file_that_follows_requirepass_counts(String value) {
        assertEquals("auth/pw", found("""
                containers:
                  - name: server
                    command: [sh, -c, 'redis-server --requirepass "%s"']
                    env: [{name: WHERE, value: /run/auth/pw}]
                    volumeMounts: [{name: v, mountPath: /run/auth}]
                volumes: [{name: v, secret: {secretName: auth}}]
                """.formatted(value)));
    }

    @Test
    void env_from_offers_the_well_known_keys_without_its_prefix_and_the_later_secret_first() {
        assertEquals(
                "b/PASSWORD? a/PASSWORD?",
                ofServer("envFrom: [{prefix: REDIS_, secretRef: {name: a}}, {configMapRef: {name: c}}, "
                        + "{prefix: REDIS_, secretRef: {name: b}}]"));
    }

    @Test
    void a_variable_with_a_value_hides_the_key_from_env_from() {
        assertEquals(
                "",
                ofServer("env: [{name: REDIS_PASSWORD, value: x}], envFrom: [{prefix: REDIS_, secretRef: {name: a}}]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "mountPath: /run/auth|secret: {secretName: a}|a/pw",
                "mountPath: /run/auth/|secret: {secretName: a}|a/pw",
                "mountPath: /run|secret: {secretName: a, items: [{key: k, path: auth/pw}]}|a/k",
                "mountPath: /run/auth/pw, subPath: k|secret: {secretName: a}|a/k",
                "mountPath: /run/auth/pw, subPath: f|secret: {secretName: a, items: [{key: k, path: f}]}|a/k",
                "mountPath: /run/auth, subPath: d|secret: {secretName: a, items: [{key: k, path: d/pw}]}|a/k",
                "mountPath: /run/auth|projected: {sources: [{configMap: {name: c}}, {secret: {name: a}}, "
                        + "{secret: {name: b, items: [{key: k, path: pw}]}}]}|b/k a/pw?",
                "mountPath: /run/auth|secret: {secretName: a, items: [{key: pw, path: elsewhere}]}|''",
                "mountPath: /run/au|secret: {secretName: a}|''",
                "mountPath: /run|secret: {secretName: a}|''",
                "mountPath: /run/auth, subPathExpr: $(POD)|secret: {secretName: a}|''",
                "mountPath: /run/auth|emptyDir: {}|''",
                "mountPath: /run/auth}, {name: empty, mountPath: /run/auth/pw|secret: {secretName: a}|''"
            })
    void a_file_counts_only_if_the_container_really_has_the_key_there(String mount, String volume, String expected) {
        assertEquals(expected, found("""
                containers: [{name: server, env: [{name: MY_PASSWORD_FILE, value: /run/auth/pw}], volumeMounts: [{name: v, %s}]}]
                volumes: [{name: v, %s}, {name: empty, emptyDir: {}}]
                """.formatted(mount, volume)));
    }
}
