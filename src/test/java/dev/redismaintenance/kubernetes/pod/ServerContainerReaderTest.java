package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.pod.ServerContainer;
import dev.redismaintenance.cluster.pod.VolumeMount;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerContainerReaderTest {

    private static ServerContainer read(String status) {
        return PodReader.read(Serialization.unmarshal("""
                metadata: {name: cache-0}
                spec:
                  containers:
                    - name: server
                      args: [valkey-server]
                      volumeMounts:
                        - {name: data, mountPath: /data}
                        - {name: scratch, mountPath: /tmp}
                        - {name: host, mountPath: /host}
                        - {name: config, mountPath: /etc/valkey}
                    - {name: backup, volumeMounts: [{name: archive, mountPath: /archive}]}
                  volumes:
                    - {name: data, persistentVolumeClaim: {claimName: data-cache-0}}
                    - {name: scratch, emptyDir: {}}
                    - {name: host, hostPath: {path: /srv}}
                    - {name: config, configMap: {name: cache}}
                    - {name: archive, persistentVolumeClaim: {claimName: archive}}
                status: %s
                """.formatted(status), Pod.class))
                .reach()
                .container();
    }

    @Test
    void the_mounts_are_those_to_which_the_server_can_write() {
        assertEquals(
                List.of(
                        new VolumeMount("/data", VolumeMount.Files.FOLLOW_POD, Optional.of("data-cache-0")),
                        new VolumeMount("/tmp", VolumeMount.Files.END_WITH_POD, Optional.empty()),
                        new VolumeMount("/host", VolumeMount.Files.STAY_ON_WORKER, Optional.empty())),
                read("{}").mounts());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{resize: Deferred}",
                "{conditions: [{type: PodResizePending, status: 'True', reason: Deferred}]}",
                "{conditions: [{type: PodResizeInProgress, status: 'True'}]}"
            })
    void a_deferred_resize_and_one_in_progress_are_pending(String status) {
        assertEquals(true, read(status).resizePending());
    }

    @ParameterizedTest
    @ValueSource(strings = {"{}", "{conditions: [{type: PodResizePending, status: 'True', reason: Infeasible}]}"})
    void an_infeasible_resize_is_not_pending(String status) {
        assertEquals(false, read(status).resizePending());
    }
}
