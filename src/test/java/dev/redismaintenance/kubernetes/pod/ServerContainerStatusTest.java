package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerContainerStatusTest {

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

        assertEquals(expected, ServerContainerStatus.of(pod).restartsWithData());
    }

    @ParameterizedTest
    @CsvSource({
        "True, 00:00:05, true, true",
        "False, 01:00:00, true, true",
        "False, 00:00:00, true, false",
        "False, 00:00:00, false, true"
    })
    void a_running_container_may_have_data_unless_its_server_has_never_been_ready(
            String status, String changed, boolean exporterReady, boolean expected) {
        Pod pod = Serialization.unmarshal("""
                apiVersion: v1
                kind: Pod
                spec:
                  containers: [{name: server, args: [valkey-server], volumeMounts: [{name: data, mountPath: /data}]}, {name: exporter}]
                  volumes: [{name: data, emptyDir: {}}]
                status:
                  phase: Running
                  conditions: [{type: ContainersReady, status: '%s', lastTransitionTime: '2026-01-01T%sZ'}]
                  containerStatuses:
                    - {name: server, state: {running: {startedAt: '2026-01-01T00:00:01Z'}}}
                    - {name: exporter, ready: %s}
                """.formatted(status, changed, exporterReady), Pod.class);

        assertEquals(expected, ServerContainerStatus.of(pod).restartsWithData());
    }
}
