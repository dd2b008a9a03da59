package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.ControlPlane;
import dev.redismaintenance.tools.bench.Text;
import dev.redismaintenance.tools.image.Container;
import dev.redismaintenance.tools.image.OperatorRun;
import dev.redismaintenance.tools.image.PodAccess;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.authentication.TokenRequestBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The operator as the chart runs it: that ServiceAccount with those rights, that environment. What is run is
 * the image where it was made, else the packaged jar with the image's options of Java.
 */
final class OperatorUnderTest {
    static final String HOME = "operator-home";
    private static final Path IMAGE = Path.of("target/image.tar");
    private static final Path UNPACKED = Path.of("target/image/bench");
    static final String THIS_JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    private static final Path JAR = Path.of("target/quarkus-app/quarkus-run.jar");

    private final ControlPlane api;
    private final KubernetesClient client;
    private final Path directory;
    private final Optional<Container> image;
    private final String javaOptions = JavaOptions.within(MemoryLimit.ofChart());
    private final Map<String, String> environment = new HashMap<>(Map.of("JDK_JAVA_OPTIONS", javaOptions));

    /** For manual maintenances only. */
    OperatorUnderTest(ControlPlane api, KubernetesClient client) throws IOException {
        this(api, client, Chart.MANUAL, image(), UNPACKED);
    }

    /**
     * @param values    of the chart
     * @param tar       the image; empty for the packaged jar
     * @param directory holds its files and its token, so each operator that runs at the same time needs another one
     */
    OperatorUnderTest(ControlPlane api, KubernetesClient client, String values, Optional<Path> tar, Path directory) throws IOException {
        this.api = api;
        this.client = client;
        this.directory = directory;
        this.image = tar.isPresent() ? Optional.of(unpacked(tar.get(), directory)) : Optional.empty();
        client.resource(new NamespaceBuilder().withNewMetadata().withName(HOME).endMetadata().build()).create();
        List<HasMetadata> objects = Chart.objects(HOME, values);
        objects.stream().filter(o -> o instanceof ServiceAccount || o.getApiVersion().startsWith("rbac.")).forEach(o -> client.resource(o).serverSideApply());
        Chart.of(Deployment.class, objects).get(0).getSpec().getTemplate().getSpec().getContainers().get(0).getEnv()
                .forEach(variable -> environment.put(variable.getName(), value(variable)));
    }

    /** The chart takes only the pod's namespace from a field. */
    private static String value(EnvVar variable) {
        return variable.getValueFrom() == null ? variable.getValue() : HOME;
    }

    /** The image, if it was made and can be run here. */
    static Optional<Path> image() {
        return Optional.of(IMAGE).filter(tar -> Files.exists(tar) && Container.possible());
    }

    private static Container unpacked(Path tar, Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> old = Files.walk(directory)) {
                old.sorted(Comparator.reverseOrder()).forEach(file -> file.toFile().delete());
            }
        }
        return Container.unpack(tar, directory);
    }

    /** Which one it is, for a person. */
    String description() throws IOException {
        String made = Files.getLastModifiedTime(image.isPresent() ? IMAGE : JAR).toInstant().toString().substring(0, 16) + " UTC";
        return image.map(i -> Text.of("the files of the image (`%s`, built %s), run as its user with "
                        + "`JDK_JAVA_OPTIONS=%s` and `%s`", IMAGE, made,
                        javaOptions, String.join(" ", i.entrypoint())))
                .orElseGet(() -> Text.of("the packaged jar (`%s`, built %s), run with the image's Java options `%s`", JAR, made,
                        javaOptions));
    }

    /** Another image, under the same account. */
    OperatorRun start(Path tar) throws IOException {
        return unpacked(tar, UNPACKED.resolveSibling("bench-before")).start(access(), environment);
    }

    OperatorRun start() throws IOException {
        if (image.isPresent()) {
            return image.get().start(access(), environment);
        }
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(access().elsewhere(directory.resolve("serviceaccount").toAbsolutePath()));
        return OperatorRun.start(List.of(THIS_JAVA, "-jar", JAR.getFileName().toString()), JAR.getParent().toAbsolutePath(), all);
    }

    /** As the kubelet would give it the token. */
    private PodAccess access() {
        return new PodAccess(api, client.serviceAccounts().inNamespace(HOME).withName(Chart.NAME)
                .tokenRequest(new TokenRequestBuilder().withNewSpec().withExpirationSeconds(3600L).endSpec().build()).getStatus().getToken());
    }

    /** What it has asked so far. */
    Requests requests() throws IOException {
        try (Stream<String> lines = Files.lines(api.auditLog())) {
            return Requests.of(lines, "system:serviceaccount:" + HOME + ":" + Chart.NAME);
        }
    }

    Requests requests(Instant from, Instant to) throws IOException {
        return requests().between(from, to);
    }
}
