package dev.redismaintenance.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Why the API server refuses a write although the operator has the permission, and what helps. The sentence tells the cause, because the
 * status code does not: a policy can choose among four codes, and a webhook any. The sentences are those of Kubernetes 1.34.
 */
public enum Refusal {
    // webhooks and policies come first, because their authors can quote any of the other sentences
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
    /** Another admission plugin, or a proxy before the API server. */
    UNKNOWN("", "Ask the administrator of this Kubernetes cluster to allow this write");

    /** Bad request, forbidden, too large and unprocessable: the same request would get the same answer again. */
    private static final Set<Integer> LASTING_CODES = Set.of(400, 403, 413, 422);

    private static final Pattern ABOUT_METADATA = Pattern.compile("(?i)label|annotation");

    private final Pattern sentence;
    private final String advice;

    Refusal(String sentence, String advice) {
        this.sentence = Pattern.compile(sentence);
        this.advice = advice;
    }

    /** Returns the cause of a failed write. Returns empty for a missing permission, and for what may pass, such as a conflict. */
    public static Optional<Refusal> of(KubernetesClientException e) {
        String text = StatusText.whole(e);
        return Stream.of(values())
                .filter(refusal -> refusal.sentence.matcher(text).find())
                .findFirst()
                .filter(refusal -> (refusal != INVALID && refusal != UNKNOWN)
                        || (LASTING_CODES.contains(e.getCode()) && !ForbiddenText.namesPermission(e)));
    }

    public String advice() {
        return advice;
    }

    /** @param creates the operator creates the object, so it can add labels and annotations */
    String advice(String serverSentence, boolean creates) {
        boolean metadata = creates
                && (this == WEBHOOK || this == POLICY)
                && ABOUT_METADATA.matcher(serverSentence).find();
        return metadata
                ? advice + ". If it demands labels or annotations, set them in the chart value createdObjects"
                : advice;
    }
}
