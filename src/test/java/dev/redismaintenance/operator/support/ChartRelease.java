package dev.redismaintenance.operator.support;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.api.NodeMaintenanceSpec;
import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.ground.ApiClients;
import dev.redismaintenance.operator.underway.NamespaceLease;
import dev.redismaintenance.tools.demo.OperatorProcess;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentSpec;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;

/**
 * Installs the Helm chart for the namespace of a {@link Ground}. This class creates the chart's permissions, admission
 * policies and budgets, and runs one packaged operator process for each replica of the chart's Deployment.
 */
public final class ChartRelease implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    private final Ground ground;
    private final String home;
    private final List<HasMetadata> objects;
    private final DeploymentSpec deployment;
    private final KubernetesClient tenant;
    private final Map<String, OperatorProcess> pods = new TreeMap<>();

    /** @param values YAML in block style */
    public ChartRelease(Ground ground, String values) {
        this.ground = ground;
        this.home = ground.namespace + "-home";
        // The tests share the API server. An operator that watched all namespaces would act on the objects of other
        // tests.
        List<HasMetadata> rendered = Chart.objects(home, values + """
                watchNamespaces: [%s]
                crds: { create: false }
                userRoles: { create: false }
                """.formatted(ground.namespace));
        this.objects = rendered.stream()
                .filter(object -> !(object instanceof Deployment))
                .toList();
        this.deployment = Chart.of(Deployment.class, rendered).get(0).getSpec();
        this.tenant = ground.user("tenant", "create");
    }

    /**
     * Installs the chart, and waits until the permissions and policies are in force and all operator pods have started.
     */
    public void install() throws IOException {
        assertTrue(OperatorProcess.available(), "the operator is not packaged: mvn package");
        ground.client
                .resource(new NamespaceBuilder()
                        .withNewMetadata()
                        .withName(home)
                        .endMetadata()
                        .build())
                .create();
        objects.forEach(
                object -> ground.client.resource(object).forceConflicts().serverSideApply());
        String kubeconfig = ground.kubeconfig(home);
        try (KubernetesClient account = ApiClients.builder()
                .withConfig(Config.fromKubeconfig(kubeconfig))
                .build()) {
            Awaitility.await("the permissions")
                    .atMost(PATIENCE)
                    .until(() -> Ground.may(account, "list", "pods", Optional.of(ground.namespace))
                            && Ground.may(account, "list", "nodes", Optional.empty()));
        }
        for (int i = 0; i < deployment.getReplicas(); i++) {
            String name = "operator-" + i;
            pods.put(name, OperatorProcess.start(kubeconfig, environment(name)));
        }
        Awaitility.await("the admission policy")
                .atMost(PATIENCE)
                .until(
                        this::refusal,
                        said -> said.filter(text -> text.contains("ValidatingAdmissionPolicy"))
                                .isPresent());
        pods.forEach((name, process) ->
                Awaitility.await("the start of " + name).atMost(PATIENCE).until(process::awaitStarted));
    }

    /**
     * Returns the environment of an operator pod. It includes HOSTNAME, as in a container, because the operator writes
     * that name into the Kubernetes Lease that it uses as a lock.
     */
    private Map<String, String> environment(String pod) {
        Map<String, String> environment =
                new TreeMap<>(deployment.getTemplate().getSpec().getContainers().get(0).getEnv().stream()
                        .collect(Collectors.toMap(EnvVar::getName, EnvVar::getValue)));
        environment.put("HOSTNAME", pod);
        return environment;
    }

    public long runningPods() {
        return pods.values().stream().filter(OperatorProcess::running).count();
    }

    /**
     * Runs {@code work}, which makes the operator act, and kills the operator pod that acts. That pod is the one that
     * takes the operator's lock, a Kubernetes Lease. The test watches the Lease instead of polling it, because the pod
     * holds it only briefly.
     */
    public void killLeaseHolderAfter(Runnable work) {
        CompletableFuture<OperatorProcess> holder = new CompletableFuture<>();
        try (Watch watch = ground.client
                .leases()
                .inNamespace(ground.namespace)
                .withName(NamespaceLease.NAME)
                .watch(new Watcher<>() {
                    @Override
                    public void eventReceived(Action action, Lease lease) {
                        holderOf(lease).ifPresent(holder::complete);
                    }

                    @Override
                    public void onClose(WatcherException cause) {
                        holder.completeExceptionally(cause);
                    }
                })) {
            work.run();
            Awaitility.await("a holder of the Lease")
                    .atMost(PATIENCE)
                    .pollInterval(Duration.ofMillis(10))
                    .until(holder::isDone);
            holder.join().kill();
        }
    }

    private Optional<OperatorProcess> holderOf(Lease lease) {
        return Optional.ofNullable(lease.getSpec().getHolderIdentity())
                .flatMap(holder -> pods.keySet().stream()
                        .filter(pod -> holder.contains("_" + pod + "_"))
                        .findFirst())
                .map(pods::get);
    }

    /**
     * Tries to create a NodeMaintenance of a worker as a user who may not patch Nodes. Returns the refusal, or empty if
     * the API server accepts the resource.
     */
    private Optional<String> refusal() {
        NodeMaintenance probe = new NodeMaintenance();
        probe.setMetadata(new ObjectMetaBuilder()
                .withNamespace(ground.namespace)
                .withName("probe")
                .build());
        probe.setSpec(new NodeMaintenanceSpec());
        probe.getSpec().setNodeName("worker-1");
        try {
            tenant.resource(probe).dryRun().create();
            return Optional.empty();
        } catch (KubernetesClientException e) {
            return Optional.of(e.getMessage());
        }
    }

    /** The logs go to the test's output, because their files are deleted with the processes. */
    @Override
    public void close() throws IOException {
        try (tenant) {
            pods.values().forEach(OperatorProcess::kill);
            objects.forEach(object -> ground.client.resource(object).delete());
            for (Map.Entry<String, OperatorProcess> pod : pods.entrySet()) {
                System.out.println("log of " + pod.getKey() + ":\n"
                        + Files.readString(pod.getValue().log()));
            }
            // the API server drops a policy a moment after its deletion, and would apply it to the next test
            Awaitility.await("the end of the admission policy")
                    .atMost(PATIENCE)
                    .until(this::refusal, Optional::isEmpty);
        } finally {
            pods.values().forEach(OperatorProcess::close);
        }
    }
}
