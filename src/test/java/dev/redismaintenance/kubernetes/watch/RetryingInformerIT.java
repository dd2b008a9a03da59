package dev.redismaintenance.kubernetes.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.kubernetes.watch.InformerState.Phase;
import dev.redismaintenance.operator.support.Ground;
import dev.redismaintenance.operator.support.LogTape;
import dev.redismaintenance.operator.support.LonePod;
import dev.redismaintenance.operator.support.Wire;
import dev.redismaintenance.operator.support.WriteCounter;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.FilterWatchListDeletable;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests how an informer recovers when its connection to a real API server fails. */
class RetryingInformerIT {
    private static final Duration PING = Duration.ofSeconds(1);
    private static final RetryingInformer.Timing QUICK = new RetryingInformer.Timing(
            Duration.ofMillis(10), Duration.ofMillis(100), Duration.ofMillis(500), Duration.ofSeconds(1));

    private final Ground ground = new Ground(1);
    private final Vertx vertx = Vertx.vertx();
    private final WriteCounter requests = new WriteCounter();
    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final List<RetryingInformer<?>> started = new ArrayList<>();
    private final CompactInformerStore<Pod, Boolean> pods = cache(Pod::new);
    private final ConditionFactory patiently = Awaitility.await().atMost(Duration.ofSeconds(60));
    private Wire wire;
    private KubernetesClient client;

    @BeforeEach
    void connect() throws IOException {
        wire = new Wire(URI.create(ground.api.config().getMasterUrl()).getPort());
        client = ApiClients.builder()
                .withConfig(new ConfigBuilder(ground.api.config())
                        .withMasterUrl("https://127.0.0.1:" + wire.port())
                        .withRequestRetryBackoffLimit(0)
                        .withWatchReconnectInterval(100)
                        .build())
                .withHttpClientFactory(new WatchPings(vertx, PING).factory())
                .withHttpClientBuilderConsumer(builder -> builder.addOrReplaceInterceptor("requests", requests))
                .build();
    }

    @AfterEach
    void close() throws IOException {
        started.forEach(RetryingInformer::stop);
        executor.shutdownNow();
        client.close();
        vertx.close().toCompletionStage().toCompletableFuture().join();
        wire.close();
        ground.close();
    }

    private static <T extends HasMetadata> CompactInformerStore<T, Boolean> cache(Supplier<T> blank) {
        return new CompactInformerStore<>(blank, object -> Optional.of(true), change -> {});
    }

    private <T extends HasMetadata> RetryingInformer<T> start(
            String resource,
            boolean optional,
            FilterWatchListDeletable<T, ?, ?> source,
            CompactInformerStore<T, ?> cache,
            RetryingInformer.Timing timing) {
        InformerState initial = new InformerState(resource, Optional.of(ground.namespace), optional, Phase.CONNECTING);
        RetryingInformer<T> informer = new RetryingInformer<>(initial, source, cache, executor, timing);
        started.add(informer);
        informer.start();
        return informer;
    }

    private RetryingInformer<Pod> watchPods(RetryingInformer.Timing timing) {
        RetryingInformer<Pod> informer =
                start("pods", false, client.pods().inNamespace(ground.namespace), pods, timing);
        await(informer, Phase.WATCHING);
        return informer;
    }

    private RetryingInformer<GenericKubernetesResource> watchWidgets(boolean optional) {
        var widgets = client.genericKubernetesResources(new ResourceDefinitionContext.Builder()
                .withGroup(ground.namespace + ".example.com")
                .withVersion("v1")
                .withKind("Widget")
                .withPlural("widgets")
                .withNamespaced(true)
                .build());
        return start(
                "widgets",
                optional,
                widgets.inNamespace(ground.namespace),
                cache(GenericKubernetesResource::new),
                QUICK);
    }

    private void await(RetryingInformer<?> informer, Phase phase) {
        patiently.until(() -> informer.state().phase(), phase::equals);
    }

    private void awaitAttempts(int count) {
        int before = requests.reads();
        patiently.until(() -> requests.reads() >= before + count);
    }

    @Test
    void a_quiet_watch_costs_no_request_and_a_silently_dead_one_continues_without_a_list() {
        watchPods(RetryingInformer.Timing.DEFAULT);
        int before = requests.reads();
        patiently.during(PING.multipliedBy(4)).until(() -> requests.reads() == before);

        wire.silence();
        LonePod.pending(ground.client, ground.namespace, "late");

        patiently.until(() -> pods.get(ground.namespace, "late").isPresent());
        assertEquals(before + 1, requests.reads());
    }

    @Test
    void an_outage_keeps_the_cache_is_logged_once_and_does_not_lengthen_the_pauses() {
        LonePod.pending(ground.client, ground.namespace, "early");
        RetryingInformer<Pod> informer = watchPods(QUICK);
        try (LogTape log = new LogTape()) {
            wire.down();
            await(informer, Phase.CONNECTING);
            // The informer reconnects 30 times before the timeout only if its pauses do not keep doubling.
            awaitAttempts(30);
            assertTrue(pods.get(ground.namespace, "early").isPresent());
            LonePod.pending(ground.client, ground.namespace, "late");
            assertEquals(1, log.with("cannot watch pods in " + ground.namespace).size());

            wire.up();

            await(informer, Phase.WATCHING);
            assertTrue(pods.get(ground.namespace, "late").isPresent());
        }
    }

    @Test
    void an_optional_informer_says_once_that_its_resource_is_missing_before_the_crd_comes_and_after_it_goes() {
        var definition = ground.client.resource("""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: { name: widgets.%1$s.example.com }
                spec:
                  group: %1$s.example.com
                  scope: Namespaced
                  names: { kind: Widget, plural: widgets }
                  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
                """.formatted(ground.namespace));
        String name = "widgets in " + ground.namespace;
        try (LogTape log = new LogTape()) {
            RetryingInformer<?> informer = watchWidgets(true);
            await(informer, Phase.FORBIDDEN);
            awaitAttempts(3);
            assertEquals(1, log.with(name).size());

            definition.create();
            await(informer, Phase.WATCHING);
            definition.delete();
            await(informer, Phase.FORBIDDEN);
            awaitAttempts(3);

            assertEquals(2, log.with("the resource " + name + " is missing").size());
            assertEquals(List.of(), log.with("cannot watch " + name));
        }
    }

    @Test
    void a_required_informer_whose_resource_is_missing_keeps_connecting() {
        RetryingInformer<?> informer = watchWidgets(false);

        awaitAttempts(3);

        assertEquals(Phase.CONNECTING, informer.state().phase());
    }
}
