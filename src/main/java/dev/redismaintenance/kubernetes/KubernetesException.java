package dev.redismaintenance.kubernetes;

/** The API server refused or could not be asked. */
public final class KubernetesException extends Exception {
    private static final long serialVersionUID = 1L;

    private enum Kind { FORBIDDEN, NAMESPACE_ENDS, REFUSED, CONFLICT, OTHER }

    private final Kind kind;

    /** @param forbidden the operator lacks the permission; the message names verb and resource */
    public KubernetesException(String message, boolean forbidden, Throwable cause) {
        this(message, forbidden ? Kind.FORBIDDEN : Kind.OTHER, cause);
    }

    private KubernetesException(String message, Kind kind, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    /** In a namespace that is being deleted nothing can be created any more. */
    public static KubernetesException inEndingNamespace(String message, Throwable cause) {
        return new KubernetesException(message, Kind.NAMESPACE_ENDS, cause);
    }

    /** A write is refused although the operator has the permission ({@link WriteRefusalReason}): tried again it is refused again. */
    public static KubernetesException ofRefusal(String message, Throwable cause) {
        return new KubernetesException(message, Kind.REFUSED, cause);
    }

    /** The object was changed between the read and the write. */
    public static KubernetesException ofConflict(String message, Throwable cause) {
        return new KubernetesException(message, Kind.CONFLICT, cause);
    }

    /** Another writer came first, so a new observation is all that is needed. */
    public boolean conflict() {
        return kind == Kind.CONFLICT;
    }

    /** It is forbidden to everybody, since the namespace is being deleted; no permission would help. */
    public boolean namespaceEnds() {
        return kind == Kind.NAMESPACE_ENDS;
    }

    /** The API server does not allow the call until something changes: for lack of a permission, or for another cause. */
    public boolean forbidden() {
        return kind != Kind.OTHER && kind != Kind.CONFLICT;
    }

    /** For who can go on without the permission. */
    public void unlessForbidden() throws KubernetesException {
        if (!forbidden()) {
            throw this;
        }
    }

    /** It is forbidden by a quota, a policy, a webhook or the schema. Only writes are. */
    public boolean refused() {
        return kind == Kind.REFUSED;
    }
}
