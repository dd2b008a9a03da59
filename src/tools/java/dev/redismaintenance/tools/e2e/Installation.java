package dev.redismaintenance.tools.e2e;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.chart.HelmProcess;
import dev.redismaintenance.ground.Waiting;
import dev.redismaintenance.tools.bench.operator.UnrelatedPod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** The operator by its chart, and the two namespaces; all of it goes again. */
final class Installation implements AutoCloseable {
    static final String NAMESPACE = "redis-maintenance-e2e";
    static final String DEFINITION = "nodemaintenances.redis-maintenance.dev";
    /** The values of the stories without the webhook. The operator serves one namespace only, in whatever cluster this is. */
    static final String WITHOUT_WEBHOOK = """
            watchNamespaces: [%s]
            nodeName: { allowed: true }
            automatic: { webhook: { enabled: false } }
            """.formatted(Kube.NAMESPACE);
    /** No value but the image. */
    static final String DEFAULTS = "";
    private static final String RELEASE = Chart.NAME;

    private final Thread atExit = new Thread(this::remove, "e2e-exit");
    private final Options options;
    private final String kubeconfig;
    private Optional<String> installed = Optional.empty();

    private Installation(Options options) {
        this.options = options;
        this.kubeconfig = Kube.ctl("config", "view", "--raw", "--flatten", "--minify");
    }

    static Installation of(KubernetesClient client, Options options) throws IOException {
        Installation installation = new Installation(options);
        if (client.namespaces().withName(NAMESPACE).get() != null || client.namespaces().withName(Kube.NAMESPACE).get() != null) {
            Cli.say("# what an earlier run has left is removed");
            installation.remove();
        }
        if (client.apiextensions().v1().customResourceDefinitions().withName(DEFINITION).get() != null) {
            throw new IllegalStateException("the resource definition " + DEFINITION + " is there already: take a cluster in which the operator is not installed");
        }
        if (!options.disposable()) {
            Runtime.getRuntime().addShutdownHook(installation.atExit);
        }
        try {
            installation.prepare(client);
            return installation;
        } catch (IOException | RuntimeException e) {
            installation.close();
            throw e;
        }
    }

    private void prepare(KubernetesClient client) throws IOException {
        Kube.ctl("create", "namespace", Kube.NAMESPACE);
        createUnrelatedPods(client);
        TrafficPod.provide(client);
    }

    /** Installs the chart with these values, unless it is installed with them. */
    void use(String values) {
        if (installed.equals(Optional.of(values))) {
            return;
        }
        if (installed.isPresent()) {
            uninstall();
        }
        installed = Optional.of(values);
        helm(() -> install(Chart.DIRECTORY, withImage(values, options.operator())));
    }

    /** Installs the chart with these values even if it is installed with them, so that the operator's pods are new. */
    void useAnew(String values) {
        if (installed.isPresent()) {
            uninstall();
        }
        use(values);
    }

    /** Installs an earlier version by its own chart. */
    void useEarlier(String values) {
        Path chart = Path.of(options.earlierChart().orElseThrow(() -> new IllegalStateException("an upgrade needs E2E_EARLIER_CHART")));
        if (installed.isPresent()) {
            uninstall();
        }
        installed = Optional.of(withImage(values, options.earlierImage()));
        helm(() -> install(chart, installed.orElseThrow()));
    }

    /** Upgrades to this checkout with the program helm, and returns when no pod of the earlier version can answer any more. */
    void upgrade(String values) {
        String[] earlier = Kube.ctl("--namespace", NAMESPACE, "get", "pods", "-o", "name").strip().split("\n");
        Cli.say("$ helm upgrade %s %s --namespace %s --values values.yaml", RELEASE, Chart.DIRECTORY, NAMESPACE);
        Cli.given(withImage(values, options.operator()),
                "helm", "upgrade", RELEASE, Chart.DIRECTORY.toString(), "--namespace", NAMESPACE, "--values", "-");
        installed = Optional.of(values);
        awaitReady();
        for (String pod : earlier) {
            Kube.ctl("--namespace", NAMESPACE, "wait", "--for=delete", pod, "--timeout=90s");
        }
    }

    void uninstall() {
        Cli.say("$ helm uninstall %s --namespace %s", RELEASE, NAMESPACE);
        helm(this::uninstallRelease);
        installed = Optional.empty();
        Kube.ctl("delete", "customresourcedefinitions", DEFINITION, "--ignore-not-found", "--timeout=60s");
        Kube.ctl("--namespace", NAMESPACE, "wait", "--for=delete", "pod", "--all", "--timeout=60s");
    }

    /** Deletes the operator's namespace, and with it Helm's record of the release. The next installation adopts what is left. */
    void deleteNamespace() {
        Kube.typed("delete", "namespace", NAMESPACE, "--timeout=120s");
        installed = Optional.empty();
    }

    /** Returns the names of the chart's webhook configurations. */
    static String webhooks() {
        return Kube.ctl("get", "validatingwebhookconfigurations", "--selector", "app.kubernetes.io/name=" + Chart.NAME, "-o", "name");
    }

    private interface HelmCall {
        void run() throws IOException, InterruptedException;
    }

    private static void helm(HelmCall call) {
        try {
            call.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private void uninstallRelease() throws IOException, InterruptedException {
        if (Cli.onPath("helm")) {
            Cli.quiet("helm", "uninstall", RELEASE, "--namespace", NAMESPACE);
        } else {
            HelmProcess.uninstall(kubeconfig, RELEASE, NAMESPACE);
        }
    }

    private static String withImage(String chosen, String image) {
        int colon = image.lastIndexOf(':');
        return chosen + """
                image: { repository: "%s", tag: "%s" }
                """.formatted(image.substring(0, colon), image.substring(colon + 1));
    }

    private void install(Path chart, String values) throws IOException, InterruptedException {
        if (Cli.onPath("helm")) {
            Path file = Files.writeString(Files.createTempFile("values-", ".yaml"), values);
            Cli.shown("helm", "install", RELEASE, chart.toString(), "--namespace", NAMESPACE, "--create-namespace",
                    "--values", file.toString());
            Files.delete(file);
        } else {
            Cli.say("$ helm install %s %s --namespace %s --create-namespace --values values.yaml   # by Helm's library",
                    RELEASE, chart, NAMESPACE);
            HelmProcess.install(kubeconfig, chart, RELEASE, NAMESPACE, values);
        }
        awaitReady();
    }

    /** The pods come before the operator, so that it has to start beside them. */
    private void createUnrelatedPods(KubernetesClient client) {
        if (options.unrelated() == 0) {
            return;
        }
        Waiting.untilNothing("the default ServiceAccount", Duration.ofMinutes(1), () ->
                client.serviceAccounts().inNamespace(Kube.NAMESPACE).withName("default").get() == null
                        ? Optional.of("not there") : Optional.empty());
        IntStream.range(0, options.unrelated()).parallel().forEach(i -> client.resource(UnrelatedPod.pending(Kube.NAMESPACE, i)).create());
        Cli.say("# %d unrelated pods of %d bytes", options.unrelated(), UnrelatedPod.bytes(client, Kube.NAMESPACE, 0));
    }

    /** All its processes: while one is not ready, its own budget keeps the other one on its machine. */
    static void awaitReady() {
        Kube.typed("--namespace", NAMESPACE, "rollout", "status", "deployment/" + RELEASE, "--timeout=180s");
    }

    /** What the operator's pods look like at the end: their age and restarts. */
    void show() {
        Kube.typed("--namespace", NAMESPACE, "get", "pods", "-o", "wide").lines().forEach(line -> System.out.println("           " + line));
    }

    /** What the operator said, when something went wrong. A container that has not started has no log, and kubectl prints why. */
    void explain() {
        Kube.ctl("--namespace", NAMESPACE, "logs", "--selector", "app.kubernetes.io/name=" + Chart.NAME, "--prefix", "--tail=50",
                "--ignore-errors").lines().forEach(line -> System.out.println("           " + line));
    }

    @Override
    public void close() {
        if (options.disposable()) {
            return;
        }
        Runtime.getRuntime().removeShutdownHook(atExit);
        if (options.keep()) {
            Cli.say("# E2E_KEEP: the namespaces %s and %s stay", NAMESPACE, Kube.NAMESPACE);
        } else {
            remove();
        }
    }

    /** The operator goes last: only it takes finalizers away. */
    private void remove() {
        try {
            if (Kube.ctl("get", "customresourcedefinitions", DEFINITION, "--ignore-not-found").length() > 0) {
                Kube.in("delete", DEFINITION, "--all", "--wait=false");
                Kube.in("wait", "--for=delete", DEFINITION, "--all", "--timeout=60s");
            }
            uninstallRelease();
            Kube.ctl("delete", "customresourcedefinitions", DEFINITION, "--ignore-not-found", "--timeout=60s");
        } catch (IOException | IllegalStateException e) {
            Cli.say("# %s", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Kube.ctl("delete", "namespace", Kube.NAMESPACE, NAMESPACE, "--ignore-not-found", "--timeout=120s");
    }
}
