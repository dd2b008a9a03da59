package dev.redismaintenance.webhook;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.redismaintenance.kubernetes.pod.MarkText;
import dev.redismaintenance.operator.drains.Disruption;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The fields of an AdmissionReview that the webhook needs. The parser skips all other fields, because the review of a
 * deletion contains the whole pod.
 *
 * @param fields the values by their JSON pointers
 * @param pod the pod of an update, or of a deletion that does not come from the StatefulSet controller
 */
record AdmissionRequest(Map<String, String> fields, Optional<PodReview> pod) {
    static final String API_VERSION = "admission.k8s.io/v1";

    private static final String STATEFULSET_CONTROLLER = "system:serviceaccount:kube-system:statefulset-controller";
    private static final String KUBELET = "system:node:";

    /**
     * The controllers that delete a pod whose namespace, owner or worker is gone. Their deletions are never delayed.
     */
    private static final Set<String> COLLECTORS = Set.of(
            "system:serviceaccount:kube-system:namespace-controller",
            "system:serviceaccount:kube-system:generic-garbage-collector",
            "system:serviceaccount:kube-system:pod-garbage-collector");

    /** The scheduler and the taint controller. Under other names, they are known by a condition of the pod. */
    private static final Set<String> PREEMPTORS =
            Set.of("system:kube-scheduler", "system:serviceaccount:kube-system:node-controller");

    private static final JsonFactory JSON = new JsonFactory();
    private static final String VERSION = "/apiVersion";
    private static final String UID = "/request/uid";
    private static final String GROUP = "/request/resource/group";
    private static final String RESOURCE = "/request/resource/resource";
    private static final String SUBRESOURCE = "/request/subResource";
    private static final String OPERATION = "/request/operation";
    private static final String NAMESPACE = "/request/namespace";
    private static final String NAME = "/request/name";
    private static final String USER = "/request/userInfo/username";
    private static final String DRY_RUN = "/request/dryRun";
    /** {@code kubectl drain --dry-run=server} sets only this field, and not {@code request.dryRun}. */
    private static final String EVICTION_DRY_RUN = "/request/object/deleteOptions/dryRun/0";

    private static final String EVICTED_UID = "/request/object/deleteOptions/preconditions/uid";
    private static final String DELETED_NAME = "/request/oldObject/metadata/name";
    private static final String DELETED_UID = "/request/oldObject/metadata/uid";
    private static final String GRACE_PERIOD = "/request/options/gracePeriodSeconds";
    private static final String USUAL_GRACE_PERIOD = "/request/oldObject/spec/terminationGracePeriodSeconds";
    private static final String DELETED_DRAINABLE =
            "/request/oldObject/metadata/labels/" + MarkText.DRAINABLE.replace("/", "~1");
    private static final Set<String> NEEDED = Set.of(
            VERSION,
            UID,
            GROUP,
            RESOURCE,
            SUBRESOURCE,
            OPERATION,
            NAMESPACE,
            NAME,
            USER,
            DRY_RUN,
            EVICTION_DRY_RUN,
            EVICTED_UID,
            DELETED_NAME,
            DELETED_UID,
            GRACE_PERIOD,
            USUAL_GRACE_PERIOD,
            DELETED_DRAINABLE);

    /** @throws IOException if the body is no AdmissionReview of version 1 */
    static AdmissionRequest parse(byte[] body) throws IOException {
        Map<String, String> fields = new HashMap<>();
        try (JsonParser parser = JSON.createParser(body)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isStructStart() && NEEDED.stream().noneMatch(below(pointer(parser)))) {
                    parser.skipChildren();
                } else if (token.isScalarValue() && token != JsonToken.VALUE_NULL && NEEDED.contains(pointer(parser))) {
                    fields.put(pointer(parser), parser.getText());
                }
            }
        }
        boolean needsPod = !"CREATE".equals(fields.get(OPERATION)) && !STATEFULSET_CONTROLLER.equals(fields.get(USER));
        AdmissionRequest request = new AdmissionRequest(
                Map.copyOf(fields), needsPod ? Optional.of(PodReview.parse(body)) : Optional.empty());
        if (!request.text(VERSION).equals(API_VERSION) || request.uid().isEmpty()) {
            throw new IOException("apiVersion or request.uid is wrong or missing");
        }
        return request;
    }

    private static String pointer(JsonParser parser) {
        return parser.getParsingContext().pathAsPointer().toString();
    }

    private static Predicate<String> below(String pointer) {
        String prefix = pointer + "/";
        return needed -> needed.startsWith(prefix);
    }

    /** The API server sends one review for each pod of a deleted collection, and gives these requests no name. */
    boolean isOfCollection() {
        return text(NAME).isEmpty();
    }

    private String podName() {
        return text(isOfCollection() ? DELETED_NAME : NAME);
    }

    String uid() {
        return text(UID);
    }

    /**
     * Returns how the request would stop a pod (eviction, deletion or restart in place), or empty if the webhook always allows it
     * at once. The ValidatingWebhookConfiguration already filters out deletions without a grace period, deletions by
     * kubelets, and the operator's own pods. These filters are repeated here in case somebody edits the configuration.
     */
    Optional<Disruption> disruption(String ownNamespace) {
        boolean ofPod = text(GROUP).isEmpty()
                && text(RESOURCE).equals("pods")
                && !podName().isEmpty();
        if (!ofPod || text(NAMESPACE).equals(ownNamespace) || text(NAMESPACE).equals("kube-system")) {
            return Optional.empty();
        }
        boolean operator = text(USER).startsWith("system:serviceaccount:" + ownNamespace + ":");
        if (is("CREATE", "eviction")) {
            boolean probe = operator && text(DRY_RUN).equals("true");
            return Optional.of(of(probe ? Disruption.Kind.PROBE : Disruption.Kind.EVICTION, EVICTED_UID));
        }
        if (is("DELETE", "") && text(USER).equals(STATEFULSET_CONTROLLER)) {
            return Optional.of(of(Disruption.Kind.CONTROLLER_DELETION, DELETED_UID));
        }
        if (is("DELETE", "") && !isForced() && !text(USER).startsWith(KUBELET) && !COLLECTORS.contains(text(USER))) {
            return Optional.of(of(Disruption.Kind.DELETION, DELETED_UID));
        }
        return Optional.of(of(Disruption.Kind.RESIZE, DELETED_UID))
                .filter(update -> (is("UPDATE", "resize") || is("UPDATE", ""))
                        && !update.restarted().isEmpty());
    }

    /**
     * Returns whether the caller has asked for a grace period of 0, as {@code kubectl delete --force} does. Returns
     * false if the pod's spec has a grace period of 0, because the API server then copies that 0 into ordinary
     * deletions too ({@code BeforeDelete}).
     */
    private boolean isForced() {
        return text(GRACE_PERIOD).equals("0") && !text(USUAL_GRACE_PERIOD).equals("0");
    }

    private boolean is(String operation, String subresource) {
        return text(OPERATION).equals(operation) && text(SUBRESOURCE).equals(subresource);
    }

    private Disruption of(Disruption.Kind kind, String uidField) {
        boolean dryRun = text(DRY_RUN).equals("true") || fields.containsKey(EVICTION_DRY_RUN);
        Optional<String> podUid = Optional.of(text(uidField)).filter(value -> !value.isEmpty());
        boolean drainable = text(DELETED_DRAINABLE).equals("true");
        Set<String> restarted = pod.map(PodReview::restartedContainers).orElse(Set.of());
        boolean preempts = kind == Disruption.Kind.DELETION
                && (PREEMPTORS.contains(text(USER))
                        || pod.filter(PodReview::isPreempted).isPresent());
        return new Disruption(text(NAMESPACE), podName(), podUid, kind, dryRun, drainable, restarted, preempts);
    }

    private String text(String pointer) {
        return fields.getOrDefault(pointer, "");
    }
}
