package dev.redismaintenance.kubernetes;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** What all calls to the API server have in common: how patches are written, and what its refusals mean. */
public final class ApiCalls {
    /** The name under which the API server knows our fields. */
    public static final String FIELD_MANAGER = "redis-maintenance-operator";

    public static final PatchContext MERGE = new PatchContext.Builder()
            .withPatchType(PatchType.JSON_MERGE)
            .withFieldManager(FIELD_MANAGER)
            .build();
    private static final int UNPROCESSABLE = 422;

    private ApiCalls() {}

    /** The pod of this uid is no more: there is none, or another one of its name, whose uid cannot be changed (422; run on 1.34). */
    public static boolean gone(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_NOT_FOUND
                || e.getCode() == HttpURLConnection.HTTP_CONFLICT
                || (e.getCode() == UNPROCESSABLE
                        && String.valueOf(e.getMessage()).contains("metadata.uid"));
    }

    /** With its nulls, which in a merge patch mean: take away. */
    public static String json(Map<String, Object> patch) {
        try {
            return new ObjectMapper().writeValueAsString(patch);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException(e);
        }
    }

    public static <T> T call(String verb, String resource, Supplier<T> call) throws KubernetesException {
        try {
            return call.get();
        } catch (KubernetesClientException e) {
            throw told(verb, resource, e);
        }
    }

    /** As the API server's admission NamespaceLifecycle says it. */
    public static boolean namespaceEnds(KubernetesClientException e) {
        return Optional.ofNullable(e.getStatus()).map(s -> s.getDetails()).stream()
                .flatMap(d -> d.getCauses().stream())
                .anyMatch(c -> "NamespaceTerminating".equals(c.getReason()));
    }

    public static KubernetesException told(String verb, String resource, KubernetesClientException e) {
        if (namespaceEnds(e)) {
            return KubernetesException.inEndingNamespace(
                    "the namespace is being deleted, and nothing can be created in it any more ("
                            + verb + " " + resource + "): "
                            + e.getMessage(),
                    e);
        }
        Optional<String> forbidden = ForbiddenText.of(e, verb, resource);
        String message = forbidden.orElse("could not " + verb + " " + resource + ": " + e.getMessage());
        // a policy answers the one, a webhook that names no code the other
        boolean invalid = e.getCode() == UNPROCESSABLE || e.getCode() == HttpURLConnection.HTTP_BAD_REQUEST;
        return invalid
                ? KubernetesException.ofInvalid(message, e)
                : new KubernetesException(message, forbidden.isPresent(), e);
    }
}
