package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Gettable;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes calls to the API server, and turns their failures into {@link KubernetesException}s. */
public final class ApiCalls {
    /** The operator's name in {@code managedFields}. */
    public static final String FIELD_MANAGER = "redis-maintenance-operator";

    private static final PatchContext MERGE = new PatchContext.Builder()
            .withPatchType(PatchType.JSON_MERGE)
            .withFieldManager(FIELD_MANAGER)
            .build();
    private static final int UNPROCESSABLE = 422;

    private ApiCalls() {}

    /** Returns whether a patch failed because the pod was deleted or replaced. A changed uid gives 422 (seen on Kubernetes 1.34). */
    public static boolean podIsGone(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                || e.getCode() == HttpURLConnection.HTTP_CONFLICT
                || (e.getCode() == UNPROCESSABLE
                        && String.valueOf(e.getMessage()).contains("metadata.uid"));
    }

    /** Returns the object, or empty if it does not exist. */
    public static <T> Optional<T> get(String resource, Gettable<T> object) throws KubernetesException {
        return Optional.ofNullable(call("get", resource, object::get));
    }

    /** Creates the object, unless one with its name exists. */
    public static void createIfAbsent(KubernetesClient client, HasMetadata object) throws KubernetesException {
        try {
            client.resource(object).create();
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw failure("create", object.getPlural(), e);
            }
        }
    }

    /** Sends a merge patch of the given fields. A null label or annotation is removed, and a resourceVersion is a precondition. */
    public static void patch(KubernetesClient client, HasMetadata fields, ObjectMetaBuilder metadata)
            throws KubernetesException {
        fields.setMetadata(metadata.build());
        var kind = client.resources(fields.getClass());
        String namespace = fields.getMetadata().getNamespace();
        var target = (namespace == null ? kind : kind.inNamespace(namespace))
                .withName(fields.getMetadata().getName());
        // with a text, fabric8 7.5.2 reads the object first; the overload for objects does not, which would change the
        // permissions in use
        String json = client.getKubernetesSerialization().asJson(fields);
        call("patch", fields.getPlural(), () -> target.patch(MERGE, json));
    }

    public static ObjectMetaBuilder named(String namespace, String name) {
        return new ObjectMetaBuilder().withNamespace(namespace).withName(name);
    }

    public static <T> T call(String verb, String resource, Supplier<T> call) throws KubernetesException {
        try {
            return call.get();
        } catch (KubernetesClientException e) {
            throw failure(verb, resource, e);
        }
    }

    /** Returns whether the admission plugin NamespaceLifecycle refused the call. */
    public static boolean namespaceEnds(KubernetesClientException e) {
        return causes(e, "NamespaceTerminating").findAny().isPresent();
    }

    /** Returns the causes of the failure that have this reason. */
    public static Stream<StatusCause> causes(KubernetesClientException e, String reason) {
        return Optional.ofNullable(e.getStatus()).map(Status::getDetails).stream()
                .flatMap(details -> details.getCauses().stream())
                .filter(cause -> reason.equals(cause.getReason()));
    }

    public static KubernetesException failure(String verb, String resource, KubernetesClientException e) {
        if (namespaceEnds(e)) {
            return KubernetesException.inEndingNamespace(
                    "the namespace is being deleted, and nothing can be created in it any more ("
                            + verb + " " + resource + "): "
                            + e.getMessage(),
                    e);
        }
        Optional<String> forbidden = ForbiddenText.of(e, verb, resource);
        String message = forbidden.orElse("could not " + verb + " " + resource + ": " + e.getMessage());
        // an admission policy answers 422, and a webhook that sets no code 400
        boolean invalid = e.getCode() == UNPROCESSABLE || e.getCode() == HttpURLConnection.HTTP_BAD_REQUEST;
        return invalid
                ? KubernetesException.ofInvalid(message, e)
                : new KubernetesException(message, forbidden.isPresent(), e);
    }
}
