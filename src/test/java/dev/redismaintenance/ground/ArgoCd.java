package dev.redismaintenance.ground;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.fabric8.kubernetes.client.Config;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Lets the real Argo CD compare a Git repository with an API server. This class runs Argo CD's repository server and
 * cache, but no controller, so nothing is changed. The calling test is skipped if Argo CD is not installed.
 */
public final class ArgoCd implements AutoCloseable {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String DEFINITION = """
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: { name: %2$s.argoproj.io }
            spec:
              group: argoproj.io
              scope: Namespaced
              names: { kind: %1$s, plural: %2$s }
              versions:
                - name: v1alpha1
                  served: true
                  storage: true
                  schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
            ---
            """;
    private static final String SETTINGS = """
            apiVersion: v1
            kind: ConfigMap
            metadata: { name: argocd-cm, labels: { app.kubernetes.io/part-of: argocd } }
            data: { cluster.inClusterEnabled: "false", application.resourceTrackingMethod: label }
            ---
            apiVersion: v1
            kind: Secret
            metadata: { name: argocd-secret, labels: { app.kubernetes.io/part-of: argocd } }
            stringData: { server.secretkey: test }
            ---
            apiVersion: v1
            kind: Secret
            metadata: { name: cluster, labels: { argocd.argoproj.io/secret-type: cluster } }
            stringData: { name: test, server: "%1$s", config: '{"bearerToken": "%2$s", "tlsClientConfig": {"caData": "%3$s"}}' }
            ---
            apiVersion: argoproj.io/v1alpha1
            kind: AppProject
            metadata: { name: default }
            spec:
              sourceRepos: ["*"]
              destinations: [{ server: "*", namespace: "*" }]
              clusterResourceWhitelist: [{ group: "*", kind: "*" }]
            ---
            apiVersion: argoproj.io/v1alpha1
            kind: Application
            metadata: { name: %4$s }
            spec:
              project: default
              source: { repoURL: "file://%5$s", path: ., targetRevision: main }
              destination: { server: "%1$s", namespace: default }
            """;

    private final String program =
            ToolCache.program("argocd", "argocd-cli/bin/argocd", "gitops").toString();
    private final Path cacheServer = Servers.installed("valkey:9.1");
    private final Sandbox sandbox = new Sandbox("argocd");
    private final Path kubeconfig = sandbox.directory().resolve("kubeconfig");
    private final int port = FreePort.at(LOOPBACK);

    /**
     * Starts Argo CD with a repository that contains these manifests.
     *
     * @param application the name of the application, which the objects must have in their label
     *     {@code app.kubernetes.io/instance}
     */
    public void start(ApiServer api, String application, String manifests) throws IOException, InterruptedException {
        Files.writeString(kubeconfig, api.kubeconfig());
        Path repository = sandbox.directory("repository");
        Files.writeString(repository.resolve("manifests.yaml"), manifests);
        Program.run(
                "",
                List.of(
                        "sh",
                        "-c",
                        "cd \"$0\" && git init -q -b main && git add . && git -c user.name=test"
                                + " -c user.email=test@example.com -c commit.gpgsign=false commit -q -m manifests",
                        repository.toString()));

        startServers();
        apply(DEFINITION.formatted("Application", "applications") + DEFINITION.formatted("AppProject", "appprojects"));
        Kubectl.shell(
                kubeconfig,
                "kubectl wait --for=condition=Established crd/applications.argoproj.io crd/appprojects.argoproj.io");
        Config config = api.config();
        String server = config.getMasterUrl().replaceFirst("/$", "");
        apply(SETTINGS.formatted(server, config.getAutoOAuthToken(), config.getCaCertData(), application, repository));
        Waiting.untilNothing(
                "the repository server",
                Duration.ofSeconds(60),
                () -> Optional.of("it does not listen").filter(text -> FreePort.isFree(LOOPBACK, port)));
    }

    private void startServers() {
        Path directory = sandbox.directory();
        int cachePort = FreePort.at(LOOPBACK, port);
        sandbox.start(
                List.of(cacheServer.toString(), "--bind", LOOPBACK, "--port", String.valueOf(cachePort), "--save", ""),
                directory,
                directory.resolve("cache.log"));
        sandbox.start(
                List.of(
                        "env",
                        "TMPDIR=" + sandbox.directory("tmp"),
                        "ARGOCD_GPG_ENABLED=false",
                        "ARGOCD_BINARY_NAME=argocd-repo-server",
                        program,
                        "--address",
                        LOOPBACK,
                        "--port",
                        String.valueOf(port),
                        "--metrics-address",
                        LOOPBACK,
                        "--metrics-port",
                        String.valueOf(FreePort.at(LOOPBACK, port, cachePort)),
                        "--redis",
                        LOOPBACK + ":" + cachePort),
                directory,
                directory.resolve("repository-server.log"));
    }

    private void apply(String manifests) throws IOException, InterruptedException {
        Program.run(manifests, List.of(Kubectl.program(), "--kubeconfig", kubeconfig.toString(), "apply", "-f", "-"));
    }

    /** Returns {@code Synced} or {@code OutOfSync}. */
    public String syncStatus(boolean serverSideDiff) throws IOException, InterruptedException {
        Path result = sandbox.directory().resolve("result.json");
        Program.run(
                "",
                List.of(
                        "env",
                        "KUBECONFIG=" + kubeconfig,
                        program,
                        "admin",
                        "app",
                        "get-reconcile-results",
                        result.toString(),
                        "--o",
                        "json",
                        "--refresh",
                        "--repo-server",
                        LOOPBACK + ":" + port,
                        "--server-side-diff=" + serverSideDiff));
        JsonNode application = new JsonMapper().readTree(result.toFile()).at("/applications/0");
        if (!application.path("conditions").isEmpty()) {
            throw new IllegalStateException("Argo CD could not compare: " + application.get("conditions"));
        }
        return application.at("/sync/status").asText();
    }

    @Override
    public void close() {
        sandbox.close();
    }
}
