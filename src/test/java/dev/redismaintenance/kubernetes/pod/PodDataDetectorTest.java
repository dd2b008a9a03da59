package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.cluster.pod.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In all cases of this test, the pod starts at 00:00:00, and the last run of its server ends at 01:00:00. */
class PodDataDetectorTest {

    private static PodFacts crashed(
            String volume, boolean readOnly, boolean probe, String unreadySince, String lastStart, int restarts) {
        return PodReader.read(Serialization.unmarshal(
                """
                apiVersion: v1
                kind: Pod
                metadata: {name: cache-0}
                spec:
                  containers:
                    - name: server
                      args: [valkey-server]
                      volumeMounts: [{name: data, mountPath: /data, readOnly: %s}, {name: claim, mountPath: /claim}]
                      readinessProbe: %s
                  volumes: [{name: data, %s}]
                status:
                  phase: Running
                  startTime: '2026-01-01T00:00:00Z'
                  conditions: [{type: ContainersReady, status: 'False', lastTransitionTime: '2026-01-01T%sZ'}]
                  containerStatuses:
                    - name: server
                      containerID: id
                      restartCount: %d
                      state: {waiting: {reason: CrashLoopBackOff}}
                      lastState: {terminated: {startedAt: '2026-01-01T%sZ', finishedAt: '2026-01-01T01:00:00Z'}}
                """.formatted(
                                readOnly,
                                probe ? "{tcpSocket: {port: 6379}}" : "null",
                                volume,
                                unreadySince,
                                restarts,
                                lastStart),
                Pod.class));
    }

    @ParameterizedTest
    @CsvSource({
        "'persistentVolumeClaim: {claimName: data}', false, true",
        "'hostPath: {path: /data}', false, true",
        "'nfs: {server: files, path: /data}', false, true",
        "'hostPath: {path: /etc/localtime}', true, false",
        "'configMap: {name: cache}', false, false",
        "'secret: {secretName: cache}', false, false",
        "'emptyDir: {}', false, false",
        "'ephemeral: {}', false, false"
    })
    void a_server_that_has_never_been_ready_has_data_only_on_a_volume_that_is_older_than_its_pod(
            String volume, boolean readOnly, boolean expected) {
        assertEquals(
                expected,
                crashed(volume, readOnly, true, "00:00:00", "00:59:59", 15).mayHaveStoredData());
    }

    @Test
    void an_empty_dir_beside_a_claim_stops_counting_once_a_restart_has_failed() {
        PodFacts pod = crashed(
                "emptyDir: {}}, {name: claim, persistentVolumeClaim: {claimName: data}",
                false,
                true,
                "00:30:00",
                "00:59:59",
                15);

        assertFalse(pod.reach().restartsWithData());
    }

    @ParameterizedTest
    @CsvSource({
        "ready in a short last run, true, 01:00:00, 00:59:55, 15, true, true",
        "ready only in an earlier run, true, 00:30:00, 00:59:59, 15, true, true",
        "never ready in a long last run, true, 00:00:00, 00:59:00, 15, false, false",
        "never ready without a probe, false, 00:00:00, 00:59:59, 15, false, false",
        "ready in an unknown number of runs without a probe, false, 01:00:00, 00:59:59, 15, true, false",
        "ready for long before a few crashes without a probe, false, 00:58:00, 00:59:59, 3, true, false",
        "ready for long without a probe, false, 01:00:00, 00:00:01, 15, true, true"
    })
    void the_readiness_of_a_server_shows_whether_its_empty_dir_has_data(
            String history,
            boolean probe,
            String unreadySince,
            String lastStart,
            int restarts,
            boolean stored,
            boolean restartsWithData) {
        PodFacts pod = crashed("emptyDir: {}", false, probe, unreadySince, lastStart, restarts);

        assertEquals(stored, pod.mayHaveStoredData(), history);
        assertEquals(restartsWithData, pod.reach().restartsWithData(), history);
    }
}
