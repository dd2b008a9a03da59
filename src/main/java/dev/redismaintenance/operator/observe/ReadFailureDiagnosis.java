package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.ConnectionDiagnosis;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;

/**
 * Explains why the server of a pod, or every server of its cluster, cannot be read.
 *
 * @param name the name of the pod
 * @param pod the pod, or empty if it does not exist
 * @param hints returns the hints of a pod by its name
 */
record ReadFailureDiagnosis(
        String namespace,
        String name,
        Optional<PodFacts> pod,
        MemberSearch members,
        ConnectionChoice chosen,
        Function<String, PodFailureHints> hints) {

    /** Returns why the pod's own server cannot be read. */
    Optional<Trouble> ofPod(ClusterView view, Optional<NodeId> node) {
        if (pod.isEmpty()) {
            return Optional.of(new Trouble(
                    Reason.PodNotFound,
                    "there is no pod " + name + " in namespace " + namespace
                            + ", the namespace of this NodeMaintenance. The maintenance starts when the pod exists"));
        }
        if (!pod.get().canBeAsked()) {
            return Optional.of(ConnectionDiagnosis.notRunning(name, hints.apply(name)));
        }
        if (members.report(name).filter(ReadFailureDiagnosis::belongsNowhere).isPresent()) {
            return Optional.of(new Trouble(
                    Reason.NotAClusterMember,
                    "the server in pod " + name
                            + " knows no other node, so it is not a member of a cluster. The maintenance "
                            + "starts when it has joined one"));
        }
        return members.error(name).map(e -> {
            Trouble trouble = ConnectionDiagnosis.of(e, chosen, hints.apply(name));
            return node.flatMap(view::member)
                    .filter(m -> trouble.reason() == Reason.NodeUnreachable)
                    .flatMap(m -> silence(view, m, e))
                    .orElse(trouble);
        });
    }

    private static boolean belongsNowhere(NodeReport report) {
        return report.alone() && report.own().slots().isEmpty();
    }

    /**
     * Explains a single node that does not answer. The other nodes have answered with the same connection settings, so
     * the message does not blame the port or the password.
     */
    private Optional<Trouble> silence(ClusterView view, Member node, ServerException e) {
        if (view.suspected(node)) {
            return Optional.of(new Trouble(
                    Reason.NodeUnreachable,
                    "pod " + name + " does not answer, and other nodes have lost contact with it too"));
        }
        return node.address().port() != chosen.port() || e.turnedAway()
                ? Optional.empty()
                : Optional.of(new Trouble(
                        Reason.NodeUnreachable,
                        PodText.about(name, e.getMessage())
                                + ". The other nodes answer, and do not report it as failed. If its worker has "
                                + "just failed, they will after cluster-node-timeout. Otherwise check the "
                                + "NetworkPolicies between the operator and this pod"));
    }

    /**
     * Returns why no server can be read after the maintenance has begun. The request's own pod may be down just because
     * its worker is being serviced, so the most informative cause among all pods is reported. An error from a server
     * comes first, then a running pod that does not answer, and then a pod that does not run.
     */
    Trouble ofCluster() {
        return members.probes().stream()
                .filter(probe -> probe.report().isEmpty())
                .map(Probe::pod)
                .min(Comparator.comparing((PodFacts p) -> !p.canBeAsked())
                        .thenComparing(members::isSilent)
                        .thenComparing(p -> !p.name().equals(name))
                        .thenComparing(PodFacts::name))
                .map(this::of)
                .orElseGet(this::gone);
    }

    private Trouble of(PodFacts silent) {
        PodFailureHints known = hints.apply(silent.name());
        return members.error(silent.name())
                .map(e ->
                        ConnectionDiagnosis.of(e, members.chosen(silent.name()).orElse(chosen), known))
                .orElseGet(() -> ConnectionDiagnosis.notRunning(silent.name(), known))
                .about(silent.name());
    }

    private Trouble gone() {
        if (members.probes().stream().anyMatch(p -> !p.pod().name().equals(name))) {
            return new Trouble(
                    Reason.NotAClusterMember,
                    "the servers in the pods of the cluster know no other node. Bring the pods back with their volumes. If the cluster was "
                            + "replaced, set mode: Off with skipShardsRestore: true");
        }
        return new Trouble(
                Reason.PodNotFound,
                (pod.isEmpty() ? "pod " + name + " and the other pods" : "the other pods")
                        + " of its cluster no longer exist in namespace "
                        + namespace
                        + ". Create them again with their volumes. If they will not return, set mode: Off with "
                        + "skipShardsRestore: true");
    }

    /**
     * Returns whether other nodes must be queried to find out the pod's role, because the pod's own server cannot be
     * read. A server that refuses the operator's login may be just a replica, which the other nodes can confirm.
     */
    static boolean needsWitnesses(
            MaintenanceRequest request, PodFacts pod, MemberSearch members, ConnectionChoice chosen) {
        return members.isSilent(pod)
                || ((pod.leave().request().isPresent() || request.requestedBy().isPresent())
                        && members.error(pod.name())
                                .filter(e -> !chosen.showsNoClusterNode(pod, e))
                                .isPresent());
    }
}
