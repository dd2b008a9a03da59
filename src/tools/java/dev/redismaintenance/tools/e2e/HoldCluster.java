package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.api.ProtectedCluster;
import dev.redismaintenance.api.ProtectedClusterStatus;
import dev.redismaintenance.ground.TestCertificates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The cluster of one {@link HoldCase}, from {@code holds.yaml}. */
final class HoldCluster {
    static final String TLS_OPTIONS =
            "--port 0 --tls-port 6379 --tls-cluster yes --tls-replication yes --tls-auth-clients no "
                    + "--tls-cert-file /tls/tls.crt --tls-key-file /tls/tls.key --tls-ca-cert-file /tls/ca.crt";

    private static final int KEYS = 300;

    final String name;

    private final KubernetesClient client;
    private final Map<String, String> values =
            new HashMap<>(Map.of("FIRST", "0", "IMAGE", "valkey/valkey:9.1", "ENV", "", "OPTIONS", "", "STORAGE", ""));
    private String cliOptions = "";
    private int count;

    HoldCluster(KubernetesClient client, String name) {
        this.client = client;
        this.name = name;
    }

    /** Sets a placeholder of the manifest template, for the StatefulSets that are applied from now on. */
    HoldCluster with(String place, String value) {
        values.put(place, value);
        return this;
    }

    /**
     * Gives the servers their password in {@code VALKEYCLI_AUTH}, from which {@code valkey-cli} in the pods reads it
     * too.
     */
    HoldCluster withPasswordFrom(String secret) {
        return with("ENV", passwordVariable(secret))
                .with("OPTIONS", "--requirepass $VALKEYCLI_AUTH --masterauth $VALKEYCLI_AUTH");
    }

    static String passwordVariable(String secret) {
        return "{name: VALKEYCLI_AUTH, valueFrom: {secretKeyRef: {name: " + secret + ", key: password}}}";
    }

    void logInAs(String user) {
        cliOptions = "--user " + user;
    }

    /** Creates the Secret with the servers' certificates, or replaces them with certificates of a new authority. */
    void newCertificates() {
        certificates(TestCertificates.forNames(name + ".test").secretData());
    }

    void certificates(Map<String, String> data) {
        Kube.apply("{apiVersion: v1, kind: Secret, metadata: {name: %1$s-tls, labels: {app: %1$s}}, data: %2$s}"
                .formatted(name, Serialization.asJson(data)));
    }

    /** Returns the data of the Secret, in Base64. */
    Map<String, String> certificates() {
        return client.secrets()
                .inNamespace(Kube.NAMESPACE)
                .withName(name + "-tls")
                .require()
                .getData();
    }

    /** Switches TLS on. The servers authenticate each other with certificates, and clients need no certificate. */
    HoldCluster withTls() {
        newCertificates();
        cliOptions = "--tls --insecure";
        return with("OPTIONS", TLS_OPTIONS);
    }

    HoldCluster withMutualTls() {
        withTls();
        cliOptions += " --cert /tls/tls.crt --key /tls/tls.key";
        return with("OPTIONS", values.get("OPTIONS") + " --tls-auth-clients yes");
    }

    void secret(String secret, String password) {
        Kube.apply("{apiVersion: v1, kind: Secret, metadata: {name: %s, labels: {app: %s}}, stringData: {password: %s}}"
                .formatted(secret, name, password));
    }

    /** Creates or updates a StatefulSet from the manifest template, with the placeholders set so far. */
    void apply(String set, int pods) {
        Map<String, String> all = new HashMap<>(values);
        all.putAll(Map.of("SET", set, "APP", name, "PODS", String.valueOf(pods)));
        Kube.apply(Manifest.of("holds", all));
    }

    /** Creates six pods. The three pods from the index {@code firstPrimary} on become the primaries. */
    void create(int firstPrimary, int valueBytes) {
        apply(name, 6);
        List<Pod> pods = awaitPods(6);
        form(
                pods.subList(firstPrimary, firstPrimary + 3),
                pods.subList(3 - firstPrimary, 6 - firstPrimary),
                valueBytes);
    }

    List<Pod> awaitPods(int pods) {
        count = pods;
        servers().awaitContainers();
        return servers().pods();
    }

    void form(List<Pod> primaries, List<Pod> replicas, int valueBytes) {
        servers().form(primaries, replicas);
        load(primaries.get(0), valueBytes);
    }

    /** Forms a cluster without replicas, and adds one empty node as a spare. */
    void formWithSpare(List<Pod> primaries, Pod spare) {
        String pod = spare.getMetadata().getName();
        cli(
                pod,
                "--cluster create "
                        + primaries.stream().map(ServerPods::address).collect(Collectors.joining(" "))
                        + " --cluster-yes");
        cli(pod, "cluster meet " + primaries.get(0).getStatus().getPodIP() + " 6379");
        servers().settled();
        load(primaries.get(0), 1);
    }

    private void load(Pod through, int valueBytes) {
        shell(
                through.getMetadata().getName(),
                "for i in $(seq %d); do echo setrange key:$i %d x; done | valkey-cli %s -c"
                        .formatted(KEYS, valueBytes, cliOptions));
    }

    ServerPods servers() {
        return new ServerPods(client, name, count, "valkey", cliOptions);
    }

    String pod(int ordinal) {
        return name + "-" + ordinal;
    }

    /** Returns the condition of the cluster's ProtectedCluster. */
    Optional<ProtectedClusterStatus.ClusterCondition> verdict(String type) {
        return Optional.ofNullable(client.resources(ProtectedCluster.class)
                        .inNamespace(Kube.NAMESPACE)
                        .withName(name)
                        .get())
                .map(ProtectedCluster::getStatus)
                .flatMap(status -> status.conditions().stream()
                        .filter(condition -> condition.type().equals(type))
                        .findFirst());
    }

    void protect() {
        Kube.in("annotate", "statefulsets", "--selector", "app=" + name, "redis-maintenance.dev/automatic=true");
    }

    void partition(int partition) {
        Kube.in(
                "patch",
                "statefulset",
                name,
                "-p",
                "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":" + partition + "}}}}");
    }

    /** A high value pauses a rolling update, so that the remaining pods stay outdated. */
    void minReadySeconds(int seconds) {
        Kube.in("patch", "statefulset", name, "-p", "{\"spec\":{\"minReadySeconds\":" + seconds + "}}");
    }

    /**
     * Makes the servers of these pods exit together. They exit again at each start, until their pod template has the
     * variable CURED.
     */
    void crash(String... pods) {
        Stream.of(pods)
                .forEach(pod -> shell(pod, "touch /data/broken; (sleep 2; valkey-cli shutdown now) >/dev/null 2>&1 &"));
    }

    void awaitUpdate(String set) {
        Kube.in("rollout", "status", "statefulset/" + set, "--timeout=420s");
    }

    boolean isPrimary(String pod) {
        return cli(pod, "role").startsWith("master");
    }

    /** Fails unless the cluster becomes healthy and has all its keys. */
    void requireWhole() {
        servers().awaitContainers();
        servers().settled();
        long keys = servers().pods().stream()
                .map(pod -> pod.getMetadata().getName())
                .filter(this::isPrimary)
                .mapToLong(pod -> cli(pod, "keys 'key:*'")
                        .lines()
                        .filter(key -> key.startsWith("key:"))
                        .count())
                .sum();
        if (keys != KEYS) {
            throw new IllegalStateException("the primaries have " + keys + " of " + KEYS + " keys");
        }
    }

    String cli(String pod, String command) {
        return shell(pod, "valkey-cli " + cliOptions + " " + command);
    }

    private static String shell(String pod, String command) {
        return Kube.in("exec", pod, "-c", "server", "--", "sh", "-c", command).strip();
    }

    void delete() {
        Kube.in(
                "delete",
                "statefulsets,secrets,persistentvolumeclaims,poddisruptionbudgets",
                "--selector",
                "app=" + name,
                "--wait=false");
    }
}
