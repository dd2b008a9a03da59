package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodFailureHints.Login;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the hints for a server that cannot be reached. */
class PodFailureHintsReaderTest {
    private static final Instant NOW = Instant.parse("2026-01-31T08:00:00Z");

    private static PodFailureHints read(String spec, String status) {
        return PodFailureHintsReader.read(
                Serialization.unmarshal(
                        "metadata: {name: cache-1, namespace: cache}\nspec: " + spec + "\nstatus: " + status,
                        Pod.class),
                NOW);
    }

    private static Optional<String> failing(String containerStatuses) {
        return read(
                        "{initContainers: [{name: copy}], containers: [{name: metrics, "
                                + "image: exporter}, {name: server, image: 'valkey:9.1'}]}",
                        "{phase: Running, " + containerStatuses + "}")
                .failing();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}"
                        + "|waits: CrashLoopBackOff; it last ended with exit code 1; "
                        + "its log says why: kubectl logs -n cache cache-1 -c server",
                "{terminated: {exitCode: 137, reason: OOMKilled}}"
                        + "|ended with exit code 137, OOMKilled; its log says why: kubectl logs -n cache cache-1 -c server",
                "{waiting: {reason: ImagePullBackOff, message: Back-off pulling image b}}"
                        + "|waits: ImagePullBackOff, Back-off pulling image b; fix what it "
                        + "names; kubectl describe pod -n cache cache-1 has the details"
            })
    void the_hint_for_a_server_that_does_not_run_says_where_to_look(String state, String words) {
        assertEquals(
                Optional.of("pod cache-1: container server " + words),
                failing("containerStatuses: [{name: server, ready: false, state: " + state + "}]"));
    }

    @ParameterizedTest
    @CsvSource({"2026-01-31T07:55:00Z, 1, true", "2026-01-31T07:55:00Z, 0, false", "2026-01-30T08:00:00Z, 1, false"})
    void a_server_that_has_just_restarted_counts_as_crash_looping(String finished, int exitCode, boolean told) {
        Optional<String> said = failing("containerStatuses: [{name: server, ready: false, state: {running: {}}, "
                + "lastState: {terminated: {exitCode: " + exitCode + ", finishedAt: '" + finished + "'}}}]");
        assertEquals(
                Optional.of("pod cache-1: container server has just ended with exit code 1 and was restarted; "
                                + "its log says why: kubectl logs -n cache cache-1 -c server --previous")
                        .filter(x -> told),
                said);
    }

    @Test
    void an_init_container_counts_until_it_has_ended_and_a_sidecar_does_not() {
        String server =
                "containerStatuses: [{name: server, ready: false, state: {waiting: {reason: PodInitializing}}}]";
        assertEquals(
                Optional.of(
                        "pod cache-1: container copy ended with exit code 2; its log says why: kubectl logs -n cache cache-1 -c copy"),
                failing("initContainerStatuses: [{name: copy, ready: false, state: {terminated: {exitCode: 2}}}], "
                        + server));
        String done = "initContainerStatuses: [{name: copy, ready: true, state: {terminated: {exitCode: 0}}}], ";
        assertEquals(Optional.empty(), failing(done + server));
        assertEquals(
                Optional.empty(),
                failing("containerStatuses: [{name: metrics, ready: false, state: {waiting: "
                        + "{reason: CrashLoopBackOff}}}, {name: server, ready: true, state: {running: {}}}]"));
    }

    @Test
    void a_pod_that_was_evicted_or_that_no_kubernetes_node_takes_says_so() {
        assertEquals(
                Optional.of("pod cache-1: Evicted, The node was low on memory; delete it, so that it is recreated"),
                read("{containers: []}", "{phase: Failed, reason: Evicted, message: The node was low on memory}")
                        .failing());
        assertEquals(
                Optional.of("not scheduled: 0/3 nodes are available"),
                read(
                                "{containers: []}",
                                "{phase: Pending, conditions: [{type: PodScheduled, status: 'False', message: 0/3 nodes are available}]}")
                        .pending());
        assertEquals(PodFailureHints.NONE, read("{containers: []}", "{phase: Pending}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: auth, "
                        + "key: redis-password}}}]|REDIS_PASSWORD|auth|redis-password",
                "env: [{name: REDISCLI_AUTH, valueFrom: {secretKeyRef: {name: auth, key: pw}}}]|REDISCLI_AUTH|auth|pw",
                "env: [{name: VALKEY_PASSWORD_FILE, value: /secrets/pw}], volumeMounts: [{name: s, mountPath: "
                        + "/secrets}]|VALKEY_PASSWORD_FILE|mounted|pw",
                "env: [{name: VALKEY_PASSWORD_FILE, value: /secrets/as-file}], volumeMounts: [{name: s, mountPath: "
                        + "/secrets}]|VALKEY_PASSWORD_FILE|mounted|as-key",
                "envFrom: [{secretRef: {name: all}}]|its environment|all|"
            })
    void the_secret_from_which_a_container_takes_the_password_is_named(
            String container, String variable, String secret, String key) {
        String volume =
                ", volumes: [{name: s, secret: {secretName: mounted, items: [{key: as-key, path: as-file}, {key: pw, path: pw}]}}]";
        assertEquals(
                Optional.of(new Login(variable, secret, Optional.ofNullable(key))),
                read(
                                "{containers: [{name: server, env: [{name: PATH, value: /bin}]}, {name: metrics, "
                                        + container + "}]" + volume + "}",
                                "{}")
                        .password());
    }

    @Test
    void a_password_that_stands_in_the_spec_itself_is_not_repeated() {
        assertEquals(
                Optional.empty(),
                read("{containers: [{name: server, env: [{name: REDIS_PASSWORD, value: s3cret}]}]}", "{}")
                        .password());
    }

    @ParameterizedTest
    @CsvSource({"containers, istio-proxy", "initContainers, linkerd-proxy"})
    void a_service_mesh_is_known_by_its_container(String list, String name) {
        assertEquals(
                Optional.of(name),
                read("{" + list + ": [{name: " + name + "}]}", "{}").mesh());
        assertEquals(
                Optional.empty(), read("{" + list + ": [{name: proxy}]}", "{}").mesh());
    }
}
