package dev.redismaintenance.kubernetes;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.DisruptionBudget;
import dev.redismaintenance.cluster.pod.EvictionResult;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.ReschedulingVerdict;
import java.util.List;
import java.util.Optional;

/**
 * What the maintenance of a whole Kubernetes Node needs beside what that of a pod needs: the Node's cordon, a NodeMaintenance for
 * each cluster node there, and the eviction of pods that are to run on another machine. Each call may be repeated.
 */
public interface Machines {
    /** Annotation on the Kubernetes Node: the maintenances, as namespace/name, that it was cordoned for. */
    String CORDONED_FOR = "redis-maintenance.dev/cordoned-for";
    /** On a Kubernetes Node, the namespaces in which a person has ended the automatic maintenance for its present cordon. */
    String DECLINED = "redis-maintenance.dev/declined";

    /** Empty where there is no Kubernetes Node of that name. */
    Optional<Cordon> cordon(String kubernetesNode) throws KubernetesException;

    /** Fails, to be tried again, when somebody has changed the Kubernetes Node since {@code seen}. */
    void changeCordon(String kubernetesNode, Cordon seen, Cordon wanted) throws KubernetesException;

    /** Keeps what is there already under this name. */
    void createMaintenance(NodeMaintenance maintenance) throws KubernetesException;

    /** Its spec and annotations become these. */
    void changeMaintenance(NodeMaintenance maintenance) throws KubernetesException;

    /** Writes one annotation and leaves everything else as it is, whoever changes it at the same time. */
    void annotateMaintenance(NodeMaintenance maintenance, String name, String value) throws KubernetesException;

    void removeAnnotation(NodeMaintenance maintenance, String name) throws KubernetesException;

    /** It leaves; it is gone when its node is restored. */
    void deleteMaintenance(NodeMaintenance maintenance) throws KubernetesException;

    /** Returns whether a volume of the pod can be reached from this Kubernetes Node, and from no other. */
    boolean hasVolumeOn(String namespace, PodFacts pod, String machine) throws KubernetesException;

    /** Returns why the next pod with this PersistentVolumeClaim may not find its files, as a clause. */
    Optional<String> whyClaimLosesFiles(String namespace, String claim) throws KubernetesException;

    /** Could this pod run on another Kubernetes Node? What cannot be told, such as free memory there, counts as possible. */
    ReschedulingVerdict elsewhere(String namespace, String pod) throws KubernetesException;

    /** Returns the cordoned Kubernetes Nodes that an unscheduled pod waits for; none if another one can take the pod. */
    List<String> awaitedWorkers(String namespace, String pod) throws KubernetesException;

    /** Returns the PodDisruptionBudgets that select pods of servers. */
    List<DisruptionBudget> budgets(String namespace) throws KubernetesException;

    /** Evicts the pod if it still has this uid. PodDisruptionBudgets are kept. */
    EvictionResult evict(String namespace, String pod, String uid) throws KubernetesException;

    /** Deletes the pod if it still has this uid. No PodDisruptionBudget is asked. */
    void deletePod(String namespace, String pod, String uid) throws KubernetesException;

    /** Why does a pod that is not ready not become so? Empty where nothing is wrong so far, or there is no such pod. */
    Optional<String> standstill(String namespace, String pod) throws KubernetesException;

    /** Notes on the Kubernetes Node whether a person of this namespace has declined the automatic maintenance; nothing where it is gone. */
    void noteDeclined(String kubernetesNode, String namespace, boolean declined) throws KubernetesException;

    /** Which of these pods ask for automatic maintenance, by themselves, by their StatefulSet or by their namespace? */
    List<PodFacts> asking(String namespace, List<PodFacts> pods) throws KubernetesException;

    /** Returns whether the pod or its StatefulSet asks for automatic maintenance. The annotation of a namespace does not count. */
    boolean hasOptedIn(String namespace, PodFacts pod) throws KubernetesException;
}
