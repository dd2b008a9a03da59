package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Sends writes to the API server.
 *
 * @param extra the labels and annotations that the user wants on each object that the operator creates
 * @param dryRun whether the API server only checks each write, and stores nothing
 */
public record ApiWrites(KubernetesClient client, ExtraMetadata extra, boolean dryRun) {
    private static final int TOO_MANY_REQUESTS = 429;
    /**
     * Extra time for the request timeout of a write. By default, the Kubernetes client and an admission webhook both
     * time out after 10 s. The client has to wait longer, or it misses the API server's error that names the slow
     * webhook.
     */
    private static final int EXTRA_MILLIS = 2000;

    public ApiWrites asDryRun() {
        return new ApiWrites(client, extra, true);
    }

    /** Creates the object and returns it. Returns empty if an object with that name already exists. */
    public <T extends HasMetadata> Optional<T> createIfAbsent(T object) throws KubernetesException {
        try {
            return Optional.ofNullable(create(object));
        } catch (KubernetesClientException e) {
            if (!ApiCalls.failedWith(e, HttpURLConnection.HTTP_CONFLICT)) {
                throw ApiCalls.failure("create", object.getPlural(), e);
            }
            return Optional.empty();
        }
    }

    /** @throws KubernetesClientException for the caller to interpret */
    public <T extends HasMetadata> T create(T object) {
        T whole = withExtra(object);
        return send(c -> c.resource(whole).dryRun(dryRun).create());
    }

    /**
     * Replaces an object that the operator has created.
     *
     * @throws KubernetesClientException for the caller to interpret
     */
    public void update(HasMetadata object) {
        HasMetadata whole = withExtra(object);
        send(c -> c.resource(whole).dryRun(dryRun).update());
    }

    private <T extends HasMetadata> T withExtra(T object) {
        T copy = client.getKubernetesSerialization().clone(object);
        copy.setMetadata(
                extra.addedTo(new ObjectMetaBuilder(object.getMetadata())).build());
        return copy;
    }

    /** Sends a merge patch of the given fields. A null label or annotation is removed, and a resourceVersion is a precondition. */
    public HasMetadata patch(HasMetadata fields, ObjectMetaBuilder metadata) throws KubernetesException {
        fields.setMetadata(metadata.build());
        // given only a name, fabric8 7.5.2 would read the object first
        String json = client.getKubernetesSerialization().asJson(fields);
        return call(
                "patch",
                fields.getPlural(),
                c -> c.resource(fields).patch(options(PatchType.JSON_MERGE).build(), json));
    }

    public PatchContext.Builder options(PatchType type) {
        return new PatchContext.Builder()
                .withPatchType(type)
                .withFieldManager(ApiCalls.FIELD_MANAGER)
                .withDryRun(dryRun ? List.of("All") : null);
    }

    /**
     * Deletes the object if it exists. Returns the object if a finalizer delays the deletion. This method sends a raw
     * request, because the typed {@code delete} of fabric8 reports success when a webhook denies the deletion with 404.
     */
    public <T extends HasMetadata> Optional<T> delete(Class<T> kind, String namespace, String name)
            throws KubernetesException {
        String api = HasMetadata.getApiVersion(kind);
        String resource = HasMetadata.getPlural(kind);
        String path = (api.contains("/") ? "/apis/" : "/api/") + api + "/namespaces/" + namespace + "/" + resource + "/"
                + name;
        DeleteOptions options = new DeleteOptionsBuilder()
                .withPropagationPolicy("Background")
                .withDryRun(dryRun ? List.of("All") : List.of())
                .build();
        try {
            return Optional.ofNullable(send(c -> c.raw(path, "DELETE", options)))
                    .filter(text -> text.contains("\"deletionTimestamp\""))
                    .map(text -> client.getKubernetesSerialization().unmarshal(text, kind));
        } catch (KubernetesClientException e) {
            if (!ApiCalls.failedWith(e, HttpURLConnection.HTTP_NOT_FOUND)) {
                throw ApiCalls.failure("delete", resource, e);
            }
            return Optional.empty();
        }
    }

    public <T> T call(String verb, String resource, Function<KubernetesClient, T> write) throws KubernetesException {
        return ApiCalls.call(verb, resource, () -> send(write));
    }

    /**
     * Sends the write once without retries, and repeats it with the client's retries only after a temporary failure.
     * The client's retries take about 20 s for any 429 or 5xx, even if an admission webhook is simply down. The
     * operator's lock on the Redis cluster (a Kubernetes Lease) would expire meanwhile, and the operator could no
     * longer report the broken webhook in the status.
     *
     * @throws KubernetesClientException for the caller to interpret
     */
    public <T> T send(Function<KubernetesClient, T> write) {
        try {
            return write.apply(withoutRetries(client));
        } catch (KubernetesClientException e) {
            boolean unanswered = e.getStatus() == null && e.getCode() <= 0;
            boolean busy = e.getCode() == TOO_MANY_REQUESTS || e.getCode() >= HttpURLConnection.HTTP_INTERNAL_ERROR;
            if (!(unanswered || busy) || WriteRefusalReason.of(e).isPresent()) {
                throw e;
            }
            return write.apply(client);
        }
    }

    public static KubernetesClient withoutRetries(KubernetesClient client) {
        Config config = client.getConfiguration();
        int timeout = config.getRequestTimeout();
        RequestConfig once = new RequestConfigBuilder(config.getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .withRequestTimeout(timeout > 0 ? timeout + EXTRA_MILLIS : timeout)
                .build();
        // fabric8's ConfigBuilder does not copy the impersonated user and groups, so they are copied here.
        once.setImpersonateUsername(config.getImpersonateUsername());
        once.setImpersonateGroups(config.getImpersonateGroups());
        once.setImpersonateExtras(config.getImpersonateExtras());
        return client.newClient(once).adapt(KubernetesClient.class);
    }
}
