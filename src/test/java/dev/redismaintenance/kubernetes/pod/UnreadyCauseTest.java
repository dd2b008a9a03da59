package dev.redismaintenance.kubernetes.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreadyCauseTest {
    private static Optional<String> of(String status) {
        return UnreadyCause.of(new KubernetesSerialization()
                .unmarshal(
                        "apiVersion: v1\nkind: Pod\nmetadata: {name: cache-0}\nstatus: {" + status + "}", Pod.class));
    }

    @Test
    void the_message_of_the_scheduler_is_reported() {
        assertEquals(
                Optional.of("not scheduled: Unschedulable, 0/3 nodes are available"),
                of(
                        "conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: 0/3 nodes are available}]"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "waiting: {reason: ImagePullBackOff, message: Back-off pulling image "
                        + "a} | container server waits: ImagePullBackOff, Back-off "
                        + "pulling image a",
                "waiting: {reason: CreateContainerConfigError} | container server waits: CreateContainerConfigError",
                "terminated: {exitCode: 137, reason: OOMKilled, message: 'password=x'} "
                        + "| container server ended with exit code 137, OOMKilled"
            })
    void the_reason_of_the_kubelet_is_reported_without_the_termination_message(String state, String told) {
        assertEquals(Optional.of(told), of("containerStatuses: [{name: server, state: {" + state + "}}]"));
        assertEquals(
                Optional.of(told.replace("server", "init")),
                of("initContainerStatuses: [{name: init, state: {" + state + "}}]"));
    }

    @Test
    void the_exit_code_of_a_crash_looping_container_is_reported() {
        assertEquals(
                Optional.of("container server waits: CrashLoopBackOff, back-off 10s; it last ended with exit code 1"),
                of("containerStatuses: [{name: server, "
                        + "state: {waiting: {reason: CrashLoopBackOff, message: back-off "
                        + "10s}}, lastState: {terminated: {exitCode: 1, message: "
                        + "'password=x'}}}]"));
    }

    @Test
    void a_pod_that_starts_normally_has_no_cause() {
        assertEquals(Optional.empty(), of(""));
        assertEquals(
                Optional.empty(),
                of("conditions: [{type: PodScheduled, status: 'True'}], initContainerStatuses: [{name: init, "
                        + "state: {terminated: {exitCode: 0}}}], "
                        + "containerStatuses: [{name: server, state: {waiting: {reason: "
                        + "ContainerCreating}}}, {name: sidecar, state: {running: "
                        + "{}}}]"));
    }
}
