package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodQuery;
import java.util.List;

/**
 * Reads the pods that an observation needs. The members of a cluster are known only after its servers have answered.
 * The search therefore starts with the known pods, and adds the pods that the answers point to.
 */
final class PodSearch {
    /**
     * Limits how often the search reads further pods. One {@code CLUSTER NODES} reply lists all members, so repetitions
     * are needed only while pods keep changing.
     */
    private static final int ROUNDS = 3;

    private final Kubernetes kubernetes;
    private final String namespace;
    private PodQuery query;
    private List<PodFacts> pods;
    private int rounds;

    PodSearch(Kubernetes kubernetes, String namespace, PodQuery first) throws KubernetesException {
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.query = first;
        this.pods = kubernetes.pods(namespace, first);
    }

    List<PodFacts> pods() {
        return pods;
    }

    /**
     * Extends the search by this query. Returns whether the pods have changed, in which case the servers must be
     * queried again.
     */
    boolean widen(PodQuery more) throws KubernetesException {
        PodQuery wider = query.and(more);
        if (!kubernetes.selectsPods() || wider.equals(query) || rounds == ROUNDS) {
            return false;
        }
        rounds++;
        query = wider;
        List<PodFacts> before = pods;
        pods = kubernetes.pods(namespace, wider);
        return !pods.equals(before);
    }
}
