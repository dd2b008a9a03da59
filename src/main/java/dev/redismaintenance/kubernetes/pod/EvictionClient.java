package dev.redismaintenance.kubernetes.pod;

import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.EvictionResult.Answer;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.ApiErrorMessage;
import dev.redismaintenance.kubernetes.ApiWrites;
import dev.redismaintenance.kubernetes.DryRunEvictionResult;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.WriteRefusalReason;
import io.fabric8.kubernetes.api.model.DeleteOptions;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.StatusCause;
import io.fabric8.kubernetes.api.model.policy.v1.EvictionBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Evicts or deletes a pod with its uid as a precondition, so that a new pod with the same name is never stopped. The
 * requests are raw because the typed calls of fabric8 7.5.2 fall short: {@code delete} has no uid precondition
 * ({@code OperationSupport.handleDelete}), and {@code evict} turns a 429 into {@code false}, which loses the name of
 * the PodDisruptionBudget ({@code PodOperationsImpl.handleEvict}).
 */
public final class EvictionClient {
    /** The reason of the status cause when a PodDisruptionBudget refuses an eviction. */
    private static final String BUDGET = "DisruptionBudget";

    private static final String SEVERAL_BUDGETS = "more than one PodDisruptionBudget";

    /**
     * Finds the budget's name in the cause of a refused eviction. The API server has two messages for a refusal by a
     * budget, and both begin like this ({@code checkAndDecrement} in {@code eviction.go}).
     */
    private static final Pattern BUDGET_NAME = Pattern.compile("^The disruption budget (\\S+) ");

    /**
     * Matches the names of the operator's own webhooks in an error of the API server. The webhook is registered twice:
     * in the main configuration, and in one that blocks evictions while the operator is down. The API server calls both
     * at the same time, and names whichever refuses first.
     */
    private static final String OWN_WEBHOOK = "\"(disruptions|([0-9]+[.])?held)[.]redis-maintenance[.]dev\"";

    private static final Pattern DENIED = Pattern.compile("^admission webhook " + OWN_WEBHOOK + " denied");
    private static final Pattern CALL_FAILED = Pattern.compile("failed calling webhook " + OWN_WEBHOOK);

    private final KubernetesClient client;
    private final ApiWrites writes;

    public EvictionClient(ApiWrites writes) {
        this.client = writes.client();
        this.writes = writes;
    }

    public EvictionResult evict(String namespace, String pod, String uid) throws KubernetesException {
        var eviction = new EvictionBuilder()
                .withMetadata(ApiCalls.named(namespace, pod).build())
                .withDeleteOptions(ifUid(uid))
                .build();
        try {
            // The normal client would retry a 429 for many seconds, but here 429 means that a budget refuses.
            ApiWrites.withoutRetries(client).raw(path(namespace, pod) + "/eviction", "POST", eviction);
            return new EvictionResult(Answer.EVICTED, "pod " + pod + " is evicted");
        } catch (KubernetesClientException e) {
            Optional<String> refusal = refusal(e);
            if (refusal.isPresent()) {
                return new EvictionResult(
                        Answer.REFUSED_BY_BUDGET, "pod " + pod + " may not be evicted now: " + refusal.get());
            }
            if (isGone(namespace, pod, uid, e)) {
                return new EvictionResult(Answer.ANOTHER_POD, "pod " + pod + " is gone, or another one has its name");
            }
            throw ApiCalls.failure("create", "pods/eviction", e);
        }
    }

    /**
     * Asks for the eviction as a dry run. The URL has {@code dryRun=All} too, because the match conditions of the
     * webhook do not see the delete options in the body.
     */
    public DryRunEvictionResult probe(String namespace, String pod) throws KubernetesException {
        var eviction = new EvictionBuilder()
                .withMetadata(ApiCalls.named(namespace, pod).build())
                .withDeleteOptions(new DeleteOptionsBuilder().withDryRun("All").build())
                .build();
        try {
            ApiWrites.withoutRetries(client).raw(path(namespace, pod) + "/eviction?dryRun=All", "POST", eviction);
            return new DryRunEvictionResult(DryRunEvictionResult.Answer.NOT_HELD, "");
        } catch (KubernetesClientException e) {
            if (e.getStatus() == null) {
                throw ApiCalls.failure("create", "pods/eviction", e);
            }
            return new DryRunEvictionResult(refuser(namespace, e), ApiErrorMessage.of(e));
        }
    }

    private DryRunEvictionResult.Answer refuser(String namespace, KubernetesClientException e)
            throws KubernetesException {
        String sentence = ApiErrorMessage.of(e);
        if (DENIED.matcher(sentence).find()) {
            return DryRunEvictionResult.Answer.HELD_BY_WEBHOOK;
        }
        if (CALL_FAILED.matcher(sentence).find()) {
            return DryRunEvictionResult.Answer.WEBHOOK_FAILED;
        }
        Optional<String> budget =
                refusal(e).map(BUDGET_NAME::matcher).filter(Matcher::find).map(found -> found.group(1));
        if (budget.isEmpty()) {
            return DryRunEvictionResult.Answer.UNCLEAR;
        }
        var named = client.policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(namespace)
                .withField("metadata.name", budget.get());
        return ApiCalls.call("list", "poddisruptionbudgets", named::list).getItems().stream()
                        .anyMatch(ClosedBudget::is)
                ? DryRunEvictionResult.Answer.HELD_BY_CLOSED_BUDGET
                : DryRunEvictionResult.Answer.NOT_HELD;
    }

    public void delete(String namespace, String pod, String uid) throws KubernetesException {
        try {
            writes.send(c -> c.raw(path(namespace, pod), "DELETE", ifUid(uid)));
        } catch (KubernetesClientException e) {
            if (!isGone(namespace, pod, uid, e)) {
                throw ApiCalls.failure("delete", "pods", e);
            }
        }
    }

    private static String path(String namespace, String pod) {
        return "/api/v1/namespaces/" + namespace + "/pods/" + pod;
    }

    private static DeleteOptions ifUid(String uid) {
        return new DeleteOptionsBuilder().withNewPreconditions(null, uid).build();
    }

    /** Returns why a PodDisruptionBudget prevents the eviction. The API server also refuses a pod that has several budgets. */
    private static Optional<String> refusal(KubernetesClientException e) {
        // A refusal by a webhook or an admission policy is never taken for a budget's, even if its text looks the same.
        // The operator can bypass a budget by deleting the pod, and must not bypass a policy that way.
        if (WriteRefusalReason.of(e)
                .filter(by -> by == WriteRefusalReason.WEBHOOK || by == WriteRefusalReason.POLICY)
                .isPresent()) {
            return Optional.empty();
        }
        return ApiCalls.causes(e, BUDGET)
                .map(StatusCause::getMessage)
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> Optional.ofNullable(e.getStatus())
                        .map(Status::getMessage)
                        .filter(m -> m.contains(SEVERAL_BUDGETS)));
    }

    /** Returns whether the pod was deleted or replaced. The pod is read, because 404 and 409 can have other causes. */
    private boolean isGone(String namespace, String pod, String uid, KubernetesClientException e)
            throws KubernetesException {
        if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND && e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
            return false;
        }
        return ApiCalls.get("pods", client.pods().inNamespace(namespace).withName(pod))
                .filter(found -> uid.equals(found.getMetadata().getUid()))
                .isEmpty();
    }
}
