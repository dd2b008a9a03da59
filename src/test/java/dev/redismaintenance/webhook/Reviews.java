package dev.redismaintenance.webhook;

/** AdmissionReviews as the API server sends them. */
public final class Reviews {
    public static final String CONTROLLER = "system:serviceaccount:kube-system:statefulset-controller";

    private Reviews() {}

    /** @param deleteOptions as JSON */
    public static String eviction(String namespace, String pod, String deleteOptions) {
        String eviction = """
                {"kind":"Eviction","apiVersion":"policy/v1","metadata":{"name":"%s"},"deleteOptions":%s}""".formatted(pod, deleteOptions);
        return review(
                namespace,
                pod,
                "kubernetes-admin",
                "\"operation\":\"CREATE\",\"subResource\":\"eviction\"",
                eviction,
                "null");
    }

    /** @param stored the pod as JSON */
    public static String deletion(String namespace, String pod, String user, String stored) {
        return review(namespace, pod, user, "\"operation\":\"DELETE\"", "null", stored);
    }

    /** Returns the review of a resize. {@code before} and {@code after} are the pod as JSON. */
    public static String resize(String namespace, String pod, String before, String after) {
        return review(
                namespace,
                pod,
                "kubernetes-admin",
                "\"operation\":\"UPDATE\",\"subResource\":\"resize\"",
                after,
                before);
    }

    /** Returns the review of an update of the pod itself. */
    public static String update(String namespace, String pod, String before, String after) {
        return review(namespace, pod, "kubernetes-admin", "\"operation\":\"UPDATE\"", after, before);
    }

    private static String review(
            String namespace, String pod, String user, String operation, String object, String oldObject) {
        return """
                {"kind":"AdmissionReview","apiVersion":"admission.k8s.io/v1","request":{"uid":"request-1",
                "resource":{"group":"","version":"v1","resource":"pods"},"namespace":"%s","name":"%s",%s,
                "userInfo":{"username":"%s","groups":["system:authenticated"]},
                "object":%s,"oldObject":%s,"dryRun":false}}""".formatted(namespace, pod, operation, user, object, oldObject);
    }
}
