package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerStatusTest {

    @ParameterizedTest
    @CsvSource({
        "'emptyDir: {}', 2026-01-01T00:00:00Z, true",
        "'emptyDir: {}', 2026-01-01T00:59:58Z, false",
        "'emptyDir: {}', 1970-01-01T00:00:00Z, false",
        "'persistentVolumeClaim: {claimName: data}', 2026-01-01T00:00:00Z, false"
    })
    void a_server_restarts_with_data_if_it_has_an_empty_dir_and_does_not_crash_at_its_start(
            String volume, String began, boolean expected) {
        Pod pod = Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                spec:
                  containers: [{name: server, args: [valkey-server], volumeMounts: [{name: data, mountPath: /data}]}]
                  volumes: [{name: data, %s}]
                status:
                  phase: Running
                  containerStatuses:
                    - name: server
                      containerID: id
                      state: {waiting: {reason: CrashLoopBackOff}}
                      lastState: {terminated: {startedAt: '%s', finishedAt: '2026-01-01T01:00:00Z'}}
                """.formatted(volume, began), Pod.class);

        assertEquals(expected, ServerStatus.of(pod).restartsWithData());
    }
}
