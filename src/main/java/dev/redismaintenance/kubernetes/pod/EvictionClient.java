package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.EvictionResult.Answer;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.KubernetesException;
import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.Client;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.RequestConfig;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Optional;

/**
 * Evicts or deletes a pod, and no other one that has taken its name meanwhile. The requests are written here, since the client's own
 * methods take no uid for a deletion, and do not tell why an eviction was refused.
 */
public final class EvictionClient {
    /** The reason of a cause, as the API server writes it. */
    private static final String BUDGET = "DisruptionBudget";

    private static final String SEVERAL_BUDGETS = "more than one PodDisruptionBudget";

    private final KubernetesClient client;

    public EvictionClient(KubernetesClient client) {
        this.client = client;
    }

    public EvictionResult evict(String namespace, String pod, String uid) throws KubernetesException {
        var eviction = new EvictionBuilder()
                .withNewMetadata()
                .withNamespace(namespace)
                .withName(pod)
                .endMetadata()
                .withDeleteOptions(only(uid))
                .build();
        try {
            withoutRetries().raw(path(namespace, pod) + "/eviction", "POST", eviction);
            return new EvictionResult(Answer.EVICTED, "pod " + pod + " is evicted");
        } catch (KubernetesClientException e) {
            Optional<String> refusal = refusal(e);
            if (refusal.isPresent()) {
                return new EvictionResult(
                        Answer.REFUSED_BY_BUDGET, "pod " + pod + " may not be evicted now: " + refusal.get());
            }
            if (gone(namespace, pod, uid, e)) {
                return new EvictionResult(Answer.ANOTHER_POD, "pod " + pod + " is gone, or another one has its name");
            }
            throw ApiCalls.told("create", "pods/eviction", e);
        }
    }

    public void delete(String namespace, String pod, String uid) throws KubernetesException {
        try {
            client.raw(path(namespace, pod), "DELETE", only(uid));
        } catch (KubernetesClientException e) {
            if (!gone(namespace, pod, uid, e)) {
                throw ApiCalls.told("delete", "pods", e);
            }
        }
    }

    private static String path(String namespace, String pod) {
        return "/api/v1/namespaces/" + namespace + "/pods/" + pod;
    }

    private static DeleteOptions only(String uid) {
        return new DeleteOptionsBuilder()
                .withNewPreconditions()
                .withUid(uid)
                .endPreconditions()
                .build();
    }

    /** What the client would try again for many seconds is an answer here: the budget does not allow it. */
    private Client withoutRetries() {
        Config known = client.getConfiguration();
        RequestConfig once = new RequestConfigBuilder(known.getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .build();
        // the builder leaves these out
        once.setImpersonateUsername(known.getImpersonateUsername());
        once.setImpersonateGroups(known.getImpersonateGroups());
        once.setImpersonateExtras(known.getImpersonateExtras());
        return client.newClient(once);
    }

    /** The name of the budget is in the cause. Of several for one pod the API server evaluates none. */
    private static Optional<String> refusal(KubernetesClientException e) {
        Optional<Status> status = Optional.ofNullable(e.getStatus());
        return status.map(Status::getDetails).stream()
                .flatMap(d -> d.getCauses().stream())
                .filter(c -> BUDGET.equals(c.getReason()))
                .map(StatusCause::getMessage)
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> status.map(Status::getMessage).filter(m -> m.contains(SEVERAL_BUDGETS)));
    }

    /** A conflict may have another reason, and a path may be unknown: so the pod is looked for. */
    private boolean gone(String namespace, String pod, String uid, KubernetesClientException e)
            throws KubernetesException {
        if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND && e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
            return false;
        }
        Pod now = ApiCalls.call(
                "get",
                "pods",
                () -> client.pods().inNamespace(namespace).withName(pod).get());
        return now == null || !uid.equals(now.getMetadata().getUid());
    }
}
