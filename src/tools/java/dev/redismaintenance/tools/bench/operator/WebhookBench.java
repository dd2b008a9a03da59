package dev.redismaintenance.tools.bench.operator;

import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.tools.bench.Machine;
import dev.redismaintenance.tools.image.OperatorRun;
import dev.redismaintenance.webhook.InstalledWebhook;
import dev.redismaintenance.webhook.Reviews;
import dev.redismaintenance.webhook.WebhookConnection;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.ValidatingWebhookConfiguration;
import io.fabric8.kubernetes.api.model.admissionregistration.v1.WebhookClientConfig;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;

/** Measures how long the webhook takes to let unrelated pods pass, while the Kubernetes cluster around it changes. */
final class WebhookBench {
    static final int PAUSE_MILLIS = 10;
    private static final int SAMPLED_PODS = 100;
    private static final int FEWEST_PODS = 30;
    private static final Duration START_TIMEOUT = Duration.ofMinutes(5);

    private final int pods;
    private final int seconds;
    private final int port = InstalledWebhook.freePort();
    private final String values = values(port);

    WebhookBench(int pods, int seconds) {
        if (pods < FEWEST_PODS || pods > ScaleFindings.LARGEST || seconds < 1) {
            throw new IllegalArgumentException("BENCH_PODS must be " + FEWEST_PODS + " to " + ScaleFindings.LARGEST
                    + ", and BENCH_WINDOW at least 1");
        }
        this.pods = pods;
        this.seconds = seconds;
    }

    /** Returns the chart's values for a webhook on this port of loopback. */
    static String values(int port) {
        return """
                automatic: { enabled: true, webhook: { enabled: true } }
                operator:
                  extraEnv:
                    - { name: REDIS_MAINTENANCE_WEBHOOK_HOST, value: 127.0.0.1 }
                    - { name: REDIS_MAINTENANCE_WEBHOOK_PORT, value: "%d" }
                """.formatted(port);
    }

    WebhookFindings run() throws Exception {
        try (KubernetesCluster cluster =
                KubernetesCluster.start(OperatorUnderTest.image(), Path.of("target/image/bench-webhook"), values)) {
            UnrelatedNodes nodes = UnrelatedNodes.create(cluster.client(), cluster.etcd(), pods / 15);
            UnrelatedPods unrelated = new UnrelatedPods(cluster.client(), cluster.etcd(), nodes.withWorkers());
            unrelated.growTo(pods);
            unrelated.add(KubernetesCluster.NAMESPACE, pods / 6);
            List<String> reviews = reviews(unrelated);
            InstalledWebhook.onLoopback(Chart.objects(OperatorUnderTest.HOME, values), port)
                    .forEach(object -> cluster.client().resource(object).serverSideApply());
            try (OperatorRun operator = cluster.operator().start()) {
                operator.awaitReady(START_TIMEOUT);
                List<Double> millis;
                try (UnrelatedChanges changes = new UnrelatedChanges(unrelated, pods, nodes)) {
                    millis = ask(cluster, reviews);
                    System.out.println(changes.pods() + " pods were changed meanwhile");
                }
                operator.requireLive();
                return new WebhookFindings(
                        cluster.operator().description(),
                        cluster.api().description(),
                        pods,
                        seconds,
                        millis,
                        operator.peakResident(),
                        Machine.load());
            }
        }
    }

    /**
     * Returns the AdmissionReviews of an eviction and of a deletion for each pod of a sample. The sample covers all
     * namespaces, including the servers' namespace.
     */
    private static List<String> reviews(UnrelatedPods unrelated) {
        List<String> reviews = new ArrayList<>();
        for (int i = 0; i < SAMPLED_PODS; i++) {
            Pod pod = unrelated.stored(i * unrelated.count() / SAMPLED_PODS);
            String namespace = pod.getMetadata().getNamespace();
            reviews.add(Reviews.eviction(namespace, pod.getMetadata().getName(), "{}"));
            reviews.add(Reviews.deletion(
                    namespace, pod.getMetadata().getName(), Reviews.CONTROLLER, Serialization.asJson(pod)));
        }
        return reviews;
    }

    /** Calls the webhook directly, because the API server's own histogram has no bucket between 5 and 25 ms. */
    private List<Double> ask(KubernetesCluster cluster, List<String> reviews) throws Exception {
        WebhookClientConfig config = cluster.client()
                .resources(ValidatingWebhookConfiguration.class)
                .list()
                .getItems()
                .get(0)
                .getWebhooks()
                .get(0)
                .getClientConfig();
        SSLContext tls = WebhookConnection.trusting(
                new String(Base64.getDecoder().decode(config.getCaBundle()), StandardCharsets.UTF_8));
        List<Double> millis = new ArrayList<>();
        try (WebhookConnection connection = new WebhookConnection(tls, port)) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
            for (long begin = System.nanoTime(); begin < end; begin = System.nanoTime()) {
                WebhookConnection.Response response =
                        connection.post(config.getService().getPath(), reviews.get(millis.size() % reviews.size()));
                millis.add((System.nanoTime() - begin) / 1e6);
                if (!response.body().contains("\"allowed\":true")) {
                    throw new IOException("an unrelated pod was not allowed to go: " + response.body());
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        }
        return millis;
    }
}
