package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.hamcrest.Matcher;

/** The client in its pod, as seen from here: started, asked how far it is, told to stop. Its program is {@link LiveTraffic}. */
final class TrafficPod {
    private static final Duration BOUND = Duration.ofMinutes(3);
    private static final Path CLASSES = Path.of("target", "test-classes");

    /**
     * Whose client?
     *
     * @param cache     the cluster of servers
     * @param seeds     where it begins, as {@code host:port,…}; semicolons separate clusters
     * @param secured   whether it takes a password and TLS
     * @param elsewhere the Nodes on which it does not run
     */
    record Client(String cache, String seeds, boolean secured, List<String> elsewhere) {
    }

    private final Options options;
    private final String name;

    private TrafficPod(Options options, String name) {
        this.options = options;
        this.name = name;
    }

    /**
     * Its classes as a jar in a ConfigMap: those of the ground, in which the ledger is, and {@link LiveTraffic}'s. The ledger waits with
     * Awaitility, which the operator's image lacks, so that library and Hamcrest come along.
     */
    static void provide(KubernetesClient client) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JarOutputStream jar = new JarOutputStream(bytes)) {
            for (Class<?> type : List.of(dev.redismaintenance.ground.Traffic.class, LiveTraffic.class)) {
                Path directory = Path.of(type.getPackageName().replace('.', '/'));
                try (Stream<Path> files = Files.list(CLASSES.resolve(directory))) {
                    for (Path file : files.filter(TrafficPod::isOfClient).sorted().toList()) {
                        jar.putNextEntry(new JarEntry(directory.resolve(file.getFileName()).toString()));
                        Files.copy(file, jar);
                    }
                }
            }
        }
        Map<String, String> jars = Map.of("traffic.jar", Base64.getEncoder().encodeToString(bytes.toByteArray()),
                "awaitility.jar", jarOf(Awaitility.class), "hamcrest.jar", jarOf(Matcher.class));
        client.configMaps().inNamespace(Kube.NAMESPACE).resource(new ConfigMapBuilder().withNewMetadata().withName("traffic").endMetadata()
                .withBinaryData(jars).build()).create();
    }

    /** A ConfigMap holds 1 MiB, which is too little for all classes of the end-to-end tests. */
    private static boolean isOfClient(Path file) {
        String name = file.getFileName().toString();
        if (!name.endsWith(".class") || name.contains("Test")) {
            return false;
        }
        return !file.getParent().endsWith("e2e") || Stream.of(LiveTraffic.class, Told.class, WriteHistory.class)
                .anyMatch(type -> name.split("[$.]")[0].equals(type.getSimpleName()));
    }

    private static String jarOf(Class<?> type) throws IOException {
        try (InputStream jar = type.getProtectionDomain().getCodeSource().getLocation().openStream()) {
            return Base64.getEncoder().encodeToString(jar.readAllBytes());
        }
    }

    static TrafficPod start(Options options, Client client) {
        return start(options, client, options.megabytes());
    }

    static TrafficPod start(Options options, Client client, int megabytes) {
        return start(options, client, megabytes, options.operations());
    }

    /** @param operations in a second, on each of the client's clusters */
    static TrafficPod start(Options options, Client client, int megabytes, int operations) {
        String cache = client.cache();
        Map<String, String> values = new HashMap<>(Map.of("NAME", cache, "OPERATOR_IMAGE", options.operator(), "JAVA", options.java(),
                "SEEDS", client.seeds(),
                "OPERATIONS", String.valueOf(operations), "MEGABYTES", String.valueOf(megabytes),
                "ELSEWHERE", client.elsewhere().stream().map(node -> "{ key: metadata.name, operator: NotIn, values: [" + node + "] }")
                .collect(Collectors.joining(", "))));
        values.putAll(Map.of("CLIENT_ENV", client.secured()
                ? "- { name: CACHE_PASSWORD, valueFrom: { secretKeyRef: { name: " + cache + "-auth, key: password } } }" : "",
                "CLIENT_MOUNT", client.secured() ? ", { name: tls, mountPath: /tls }" : "",
                "CLIENT_VOLUME", client.secured() ? ", { name: tls, secret: { secretName: " + cache
                + "-tls, items: [{ key: ca.crt, path: ca.crt }] } }" : ""));
        Kube.apply(Manifest.of("traffic", values));
        TrafficPod pod = new TrafficPod(options, cache + "-traffic");
        pod.await(0);
        return pod;
    }

    /** Returns once so many more writes were acknowledged. */
    void awaitWrites(long more) {
        await(acknowledged().orElse(0L) + more);
    }

    private void await(long goal) {
        Polling.untilNothing("write " + goal + " of " + name, BOUND, () -> {
            Optional<Long> now = acknowledged();
            return now.filter(n -> n >= goal).isPresent() ? Optional.empty() : Optional.of("so far " + now);
        });
    }

    /** What it has found, every key read back. */
    Told stop() {
        Kube.in("exec", name, "--", options.java(), "-cp", "/traffic/*:/app/lib/main/*", LiveTraffic.class.getName(), "stop");
        Polling.untilNothing("the end of " + name, BOUND, () -> {
            String phase = Kube.in("get", "pod", name, "-o", "jsonpath={.status.phase}");
            return phase.equals("Succeeded") || phase.equals("Failed") ? Optional.empty() : Optional.of(phase);
        });
        return Told.parse(Kube.in("logs", name));
    }

    void delete() {
        Kube.in("delete", "pod", name);
    }

    /** The history is complete only after {@link #stop}. */
    WriteHistory history() {
        return WriteHistory.parse(Kube.in("logs", name));
    }

    private Optional<Long> acknowledged() {
        String last = Kube.in("logs", name, "--tail=1").strip();
        return last.startsWith("acknowledged ") ? Optional.of(Long.valueOf(last.substring(last.indexOf(' ') + 1))) : Optional.empty();
    }
}
