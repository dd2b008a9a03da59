package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The reasons for which the API server refuses a write although RBAC allows it, each with advice for the user. The
 * reason is recognised by the text of the error, because the status code is ambiguous: an admission policy can choose
 * among four codes, and a webhook can use any code. The patterns match the messages of Kubernetes 1.34.
 */
public enum WriteRefusalReason {
    // The first match wins. Webhooks and policies come first, because their messages can contain any of the other
    // texts.
    WEBHOOK("^admission webhook \"[^\"]*\" denied the request", "Ask the owner of that webhook to allow this write"),
    POLICY(
            "[Pp]olicy '[^']*' (with binding '[^']*' )?denied request",
            "Ask the owner of that policy to allow this write"),
    WEBHOOK_DOWN("failed calling webhook \"", "Repair that webhook, or exempt this write from it"),
    QUOTA("(exceeded|failed) quota: ", "Raise that ResourceQuota, or delete objects that it counts"),
    QUOTA_UNKNOWN(
            "status unknown for quota: ",
            "Wait until Kubernetes has counted for that ResourceQuota. If this lasts, check kube-controller-manager"),
    STORAGE_FULL("database space exceeded", "Free space in the etcd of this Kubernetes cluster"),
    TOO_LARGE(
            "(request is|entity) too large|larger than max|: Too long: ",
            "Shorten the labels and annotations of the object. If they are short, report this as a bug"),
    INVALID(
            "\" is invalid: ",
            "Check that the CRD is that of this version of the operator, and what mutating webhooks change. "
                    + "Otherwise report this as a bug"),
    /** Another admission plugin, or a proxy in front of the API server, has refused the write. */
    UNKNOWN("", "Ask the administrator of this Kubernetes cluster to allow this write");

    /** Bad request, forbidden, too large and unprocessable: the same request would get the same answer again. */
    private static final Set<Integer> LASTING_CODES = Set.of(400, 403, 413, 422);

    private static final Pattern ABOUT_METADATA = Pattern.compile("(?i)label|annotation");

    private final Pattern sentence;
    private final String advice;

    WriteRefusalReason(String sentence, String advice) {
        this.sentence = Pattern.compile(sentence);
        this.advice = advice;
    }

    /**
     * Returns why a write was refused. Returns empty for a missing RBAC permission, and for a temporary failure such as
     * a conflict.
     */
    public static Optional<WriteRefusalReason> of(KubernetesClientException e) {
        String text = ApiErrorMessage.whole(e);
        return Stream.of(values())
                .filter(refusal -> refusal.sentence.matcher(text).find())
                .findFirst()
                .filter(refusal -> (refusal != INVALID && refusal != UNKNOWN)
                        || (LASTING_CODES.contains(e.getCode()) && !ForbiddenText.namesPermission(e)));
    }

    public String advice() {
        return advice;
    }

    /**
     * @param creates whether the refused write creates an object, to which the operator could add labels and
     *     annotations
     */
    String advice(String serverSentence, boolean creates) {
        boolean metadata = creates
                && (this == WEBHOOK || this == POLICY)
                && ABOUT_METADATA.matcher(serverSentence).find();
        return metadata
                ? advice + ". If it demands labels or annotations, set them in the chart value createdObjects"
                : advice;
    }
}
