package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.ground.Placement;
import dev.redismaintenance.ground.Waiting;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Forms and inspects one cluster by running the servers' CLI in their pods.
 *
 * @param name the value of the pods' label {@code app}
 * @param count the number of pods
 * @param program the prefix of the image's programs: {@code redis} or {@code valkey}
 * @param options additional options of the CLI
 */
record ServerPods(KubernetesClient client, String name, int count, String program, String options) {
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration HEALTH_TIMEOUT = Duration.ofMinutes(2);
    private static final String NODES = "nodes:";

    List<Pod> pods() {
        return client.pods().inNamespace(Kube.NAMESPACE).withLabel("app", name).list().getItems().stream()
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getName()))
                .toList();
    }

    List<Pod> on(String node) {
        return pods().stream()
                .filter(pod -> node.equals(pod.getSpec().getNodeName()))
                .toList();
    }

    /**
     * Waits until all pods exist and their containers are ready. Ignores the Ready condition, which the readiness gate
     * can hold back.
     */
    void awaitContainers() {
        Waiting.untilNothing(count + " pods of " + name, START_TIMEOUT, () -> {
            List<Pod> pods = pods();
            return pods.size() != count
                    ? Optional.of(pods.size() + " pods")
                    : pods.stream()
                            .filter(pod -> pod.getMetadata().getDeletionTimestamp() != null || !ready(pod))
                            .findFirst()
                            .map(pod -> pod.getMetadata().getName() + " is not ready: "
                                    + pod.getStatus().getConditions());
        });
    }

    /** Assigns the slots to the primaries, and attaches each replica to the primary with the same index. */
    void form(List<Pod> primaries, List<Pod> replicas) {
        shell(
                primaries.get(0),
                cli("--cluster create "
                        + primaries.stream().map(ServerPods::address).collect(Collectors.joining(" "))
                        + " --cluster-yes"));
        for (int i = 0; i < replicas.size(); i++) {
            String id = id(primaries.get(i));
            shell(
                    replicas.get(i),
                    cli("cluster meet " + primaries.get(0).getStatus().getPodIP() + " 6379")
                            + "; for try in $(seq 100); do [ \"$(" + cli("cluster replicate " + id)
                            + ")\" = OK ] && exit 0; sleep 0.2; done; exit 1");
        }
        awaitHealthy();
    }

    Placement settled() {
        awaitHealthy();
        return Placement.parse(shell(pods().get(0), cli("cluster nodes")));
    }

    String id(Pod pod) {
        return shell(pod, cli("cluster myid")).strip();
    }

    Optional<String> version() {
        return shell(pods().get(0), cli("info server"))
                .lines()
                .filter(line -> line.startsWith(program + "_version:"))
                .findFirst()
                .map(line ->
                        program + " " + line.substring(line.indexOf(':') + 1).strip());
    }

    static String address(Pod pod) {
        return pod.getStatus().getPodIP() + ":6379";
    }

    private void awaitHealthy() {
        Waiting.untilNothing("a healthy cluster", HEALTH_TIMEOUT, this::healthProblem);
    }

    private static boolean ready(Pod pod) {
        return pod.getStatus().getConditions().stream()
                .anyMatch(c ->
                        c.getType().equals("ContainersReady") && c.getStatus().equals("True"));
    }

    private Optional<String> healthProblem() {
        List<Pod> pods = pods();
        List<Placement> placements = new ArrayList<>();
        for (Pod pod : pods) {
            // One exec runs all commands, because an exec costs as much time as the commands themselves.
            String[] output = shell(
                            pod,
                            cli("cluster info") + " && " + cli("info replication") + " && echo " + NODES + " && "
                                    + cli("cluster nodes"))
                    .split(NODES + "\n");
            String nodes = output[1];
            if (!output[0].contains("cluster_state:ok")
                    || output[0].contains("master_link_status:down")
                    || nodes.contains("fail")
                    || nodes.contains("disconnected")
                    || nodes.contains("handshake")
                    || nodes.lines().count() != pods.size()) {
                return Optional.of(pod.getMetadata().getName() + ":\n" + nodes);
            }
            placements.add(Placement.parse(nodes));
        }
        return placements.stream().distinct().count() == 1
                ? Optional.empty()
                : Optional.of("the nodes do not agree: " + placements);
    }

    private String cli(String command) {
        return program + "-cli " + options + " " + command;
    }

    private static String shell(Pod pod, String command) {
        return Kube.in("exec", pod.getMetadata().getName(), "-c", "server", "--", "sh", "-c", command);
    }
}
