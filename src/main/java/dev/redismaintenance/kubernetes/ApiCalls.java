package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Gettable;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Makes calls to the API server, and turns their failures into {@link KubernetesException}s. */
public final class ApiCalls {
    /** The operator's name in {@code managedFields}. */
    public static final String FIELD_MANAGER = "redis-maintenance-operator";

    private static final Set<String> READS = Set.of("get", "list", "watch");
    private static final int UNPROCESSABLE = 422;

    private ApiCalls() {}

    /** Returns whether a patch failed because the pod was deleted or replaced. A changed uid gives 422 (seen on Kubernetes 1.34). */
    public static boolean podIsGone(KubernetesClientException e) {
        return failedWith(e, HttpURLConnection.HTTP_NOT_FOUND)
                || failedWith(e, HttpURLConnection.HTTP_CONFLICT)
                || (e.getCode() == UNPROCESSABLE && ApiErrorMessage.whole(e).contains("is invalid: metadata.uid"));
    }

    /**
     * Returns whether a write failed with this status code, and was not refused by a webhook or a policy. A webhook can
     * deny a write with 404 or 409 too, and the code then does not have its usual meaning.
     */
    public static boolean failedWith(KubernetesClientException e, int code) {
        return e.getCode() == code && WriteRefusalReason.of(e).isEmpty();
    }

    /** Returns the object, or empty if it does not exist. */
    public static <T> Optional<T> get(String resource, Gettable<T> object) throws KubernetesException {
        return Optional.ofNullable(call("get", resource, object::get));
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

    /**
     * Returns whether the call was refused because the namespace is being deleted (admission plugin
     * NamespaceLifecycle).
     */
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
        String call = verb + " " + resource;
        String sentence = ApiErrorMessage.of(e);
        if (namespaceEnds(e)) {
            return KubernetesException.inEndingNamespace(
                    "the namespace is being deleted, and nothing can be created in it any more (" + call + "): "
                            + sentence,
                    e);
        }
        Optional<WriteRefusalReason> refusal = READS.contains(verb) ? Optional.empty() : WriteRefusalReason.of(e);
        if (refusal.isPresent()) {
            String advice = refusal.get().advice(sentence, verb.equals("create") && !resource.contains("/"));
            return KubernetesException.ofRefusal(
                    "the API server refuses to " + call + ": " + sentence + (sentence.endsWith(".") ? " " : ". ")
                            + advice,
                    e);
        }
        // A 404 for the patch of a NodeMaintenance is reported as a conflict, because it only means that the cache is
        // outdated: another operator pod has removed the finalizer, and so completed the deletion.
        boolean gone = e.getCode() == HttpURLConnection.HTTP_NOT_FOUND && call.startsWith("patch nodemaintenances");
        if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || gone) {
            return KubernetesException.ofConflict("could not " + call + ": " + sentence, e);
        }
        Optional<String> forbidden = ForbiddenText.of(e, verb, resource);
        return new KubernetesException(
                forbidden.orElse("could not " + call + ": " + sentence), forbidden.isPresent(), e);
    }
}
