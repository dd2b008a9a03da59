package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.ConnectionSpec;
import dev.redismaintenance.cluster.pod.PodFacts;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The connection settings of a NodeMaintenance. An admission policy has checked that their author may read their
 * Secrets, so the password may go to the pods that the author has chosen.
 *
 * @param pod the pod of the maintenance, or empty for the maintenance of a worker
 * @param byAuthor whether the author has named that pod. Otherwise the operator has found it on the worker
 */
public record RequestedConnection(ConnectionSpec spec, Optional<String> pod, boolean byAuthor) {
    /** The ordinal of a StatefulSet, or what a Deployment or another controller adds to the names of its pods. */
    private static final Pattern SUFFIX = Pattern.compile("-\\d+$|(-[a-z0-9]{6,10})?-[a-z0-9]{5}$");

    /**
     * Returns whether the author has chosen this pod. The pods of the same workload count too, because they lead to the
     * cluster while the named pod is down. They are recognised by their names, which no patch can change.
     */
    boolean chooses(PodFacts candidate) {
        boolean sameWorkload = pod.map(name -> workloadOf(name).equals(workloadOf(candidate.name())))
                .orElse(true);
        return sameWorkload && (byAuthor || candidate.reach().immutable().runsServer());
    }

    private static String workloadOf(String pod) {
        return SUFFIX.matcher(pod).replaceFirst("");
    }
}
