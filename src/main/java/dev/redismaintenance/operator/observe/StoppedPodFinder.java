package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.plan.StoppedPods;
import dev.redismaintenance.server.ServerException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the pods whose Redis server has certainly stopped, unlike a server that merely does not answer. It examines the
 * pod in maintenance and the pods of the cluster's workloads.
 */
record StoppedPodFinder(String namespace, MemberSearch members, ConnectionChoice chosen) {

    StoppedPods of(Optional<PodFacts> own, ClusterView view, Collection<PodFacts> pods) {
        Set<Reach.Controller> controllers = Stream.concat(
                        own.stream(), view.all().stream().flatMap(m -> m.pod().stream()))
                .flatMap(pod -> pod.reach().controller().stream())
                .collect(Collectors.toSet());
        List<PodFacts> stopped = pods.stream()
                .filter(pod -> own.map(PodFacts::name).equals(Optional.of(pod.name()))
                        || pod.reach()
                                .controller()
                                .filter(controllers::contains)
                                .isPresent())
                .filter(pod -> members.report(pod.name()).isEmpty() && isStopped(view, pod))
                .toList();
        return new StoppedPods(namespace, stopped);
    }

    /**
     * Returns whether the pod's server has certainly stopped. A missing answer is no proof, because a frozen or cut-off
     * server still has its data in memory. A closed port can be proof even in a running container, because a script may
     * keep the container alive after the server has exited.
     */
    private boolean isStopped(ClusterView view, PodFacts pod) {
        Optional<ServerException> error = members.error(pod.name());
        boolean closedPort = error.filter(ServerException::nothingListens).isPresent();
        boolean confirmed = (!pod.ready() && !chosen.guessed())
                || view.ofPod(pod.name()).filter(view::down).isPresent();
        boolean answers =
                error.filter(e -> e.kind() != ServerException.Kind.Unreachable).isPresent();
        return (pod.reach().started().isEmpty() && !pod.ready() && !answers) || (closedPort && confirmed);
    }
}
