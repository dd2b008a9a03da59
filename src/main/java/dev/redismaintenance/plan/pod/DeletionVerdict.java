package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.view.Member;
import java.util.Optional;

/**
 * What becomes of a deletion, a resize or a scale-down. Only {@link DeletionRule} and {@link RecreateRule} create this
 * result. Each cause is a clause that follows "because".
 */
public sealed interface DeletionVerdict {

    /** The cluster can do without the pod. */
    record Released() implements DeletionVerdict {}

    /** The cluster can do without the pod once this replica has taken over. */
    record AfterFailover(Member replica) implements DeletionVerdict {}

    /** The cluster needs the pod until a copy or a primary is back. The cause ends with the next step. */
    record Later(String cause) implements DeletionVerdict {}

    /** The cluster needs the pod, and waiting does not change that. The cause ends with the next step. */
    record Refused(String cause) implements DeletionVerdict {}

    /**
     * The cluster needs the pod, and waiting does not change that. But the stop destroys no keys.
     *
     * @param claim the PersistentVolumeClaim that has to outlast the pod for that
     */
    record KeysStay(String cause, Optional<String> claim) implements DeletionVerdict {}

    /** The pod stops whatever the cluster needs: its server is down or hangs, or the request cannot wait any longer. */
    record Regardless(String cause) implements DeletionVerdict {}
}
