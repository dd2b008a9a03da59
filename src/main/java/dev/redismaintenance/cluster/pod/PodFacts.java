package dev.redismaintenance.cluster.pod;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * What matters here of the pod behind a cluster node.
 *
 * @param ip             its IP; empty when it has none yet
 * @param kubernetesNode the machine it is bound to; empty when not scheduled
 * @param zone           the machine's topology zone, where it could be read
 * @param nodeClosed     whether that machine is cordoned
 * @param running        whether its server's container runs, whatever the others do
 * @param ready          whether it would be Ready by its server alone: neither a side-car nor our own readiness gate is the server's fault
 * @param volumes        names of its persistent volume claims
 * @param mark           the closed mark, when it carries one
 * @param memoryLimit    bytes that its server's container may use at most; 0 is no limit
 * @param connection     what its annotation says of how its cluster's servers are reached, as it stands there
 * @param inService      what its readiness gate says, where it declares ours
 * @param reach          what its spec and status tell of how its server is reached
 * @param revision       which version of its owner's template it was made from, where its owner tells
 * @param sideCars       containers that keep it from being Ready although its server is: their names
 * @param leave          whether it was asked to leave, and may
 */
public record PodFacts(String name, String uid, Optional<String> ip, Optional<String> kubernetesNode, Optional<String> zone,
                       boolean nodeClosed, boolean running, boolean ready, boolean terminating, List<String> volumes,
                       Optional<Mark> mark, long memoryLimit, Optional<String> connection, InServiceGate inService, Reach reach,
                       Optional<Revision> revision, List<String> sideCars, DisruptionApproval leave) {
    public PodFacts {
        volumes = List.copyOf(volumes);
        sideCars = List.copyOf(sideCars);
    }

    public PodFacts(String name, String uid, Optional<String> ip, Optional<String> kubernetesNode, Optional<String> zone,
                    boolean nodeClosed, boolean running, boolean ready, boolean terminating, List<String> volumes,
                    Optional<Mark> mark, long memoryLimit, Optional<String> connection, InServiceGate inService, Reach reach,
                    Optional<Revision> revision, List<String> sideCars) {
        this(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, mark, memoryLimit, connection,
                inService, reach, revision, sideCars, DisruptionApproval.NONE);
    }

    public PodFacts(String name, String uid, Optional<String> ip, Optional<String> kubernetesNode, Optional<String> zone,
                    boolean nodeClosed, boolean running, boolean ready, boolean terminating, List<String> volumes,
                    Optional<Mark> mark, long memoryLimit, Optional<String> connection, InServiceGate inService, Reach reach,
                    Optional<Revision> revision) {
        this(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, mark, memoryLimit, connection,
                inService, reach, revision, List.of());
    }

    /** The same pod with this mark, or without one; its readiness gate follows the mark. */
    public PodFacts marked(Optional<Mark> newMark) {
        InServiceGate asMarked = newMark.isPresent() ? InServiceGate.OUT_OF_SERVICE : InServiceGate.IN_SERVICE;
        return new PodFacts(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, newMark, memoryLimit, connection,
                inService.declared() ? asMarked : inService, reach,
                revision, sideCars, leave);
    }

    /** The same pod, with what its Kubernetes Node tells. */
    public PodFacts onNode(Optional<String> itsZone, boolean cordoned) {
        return new PodFacts(name, uid, ip, kubernetesNode, itsZone, cordoned, running, ready, terminating, volumes, mark, memoryLimit,
                connection,
                inService, reach, revision, sideCars, leave);
    }

    /** The same pod on another Kubernetes Node, which is open. */
    public PodFacts on(String machine) {
        return new PodFacts(name, uid, ip, Optional.of(machine), Optional.empty(), false, running, ready, terminating, volumes, mark,
                memoryLimit, connection, inService,
                reach, revision, sideCars, leave);
    }

    /** The same pod; clients that go by this name, which its server announces, would not find it yet. */
    public PodFacts astray(String name) {
        return new PodFacts(this.name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, mark, memoryLimit, connection,
                inService, reach.astray(name), revision, sideCars, leave);
    }

    /** The same pod, with the port and the TLS files of its server's configuration file. */
    public PodFacts with(Listener configured) {
        return new PodFacts(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, mark, memoryLimit,
                connection, inService, reach.with(configured), revision, sideCars, leave);
    }

    /** By which of its containers it is not Ready, in words that follow its name; nothing where the server is what counts. */
    public String besides() {
        return sideCars.isEmpty() ? "" : " (its pod is not Ready because of " + (sideCars.size() == 1 ? "container " : "containers ")
                + String.join(", ", sideCars) + "; its server is in order)";
    }

    /** Returns whether anything is left of its data when its server has stopped. A claim counts, whoever mounts it. */
    public boolean mayHaveStoredData() {
        return !volumes.isEmpty() || reach.restartsWithData() || reach.container().mayHaveData();
    }

    /** Returns whether the kubelet reports that the server's container does not run. */
    public boolean containerIsDown() {
        return !running || (reach.started().isEmpty() && !ready);
    }

    /** Returns whether its server has crashed, or cannot start. A pod that is only starting or stopping has not crashed. */
    public boolean hasCrashed() {
        return !terminating && (reach.standstill().isPresent() || (running && reach.started().isEmpty()));
    }

    public PodFacts asTerminating() {
        return new PodFacts(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, true, volumes, mark, memoryLimit,
                connection, inService, reach, revision, sideCars, leave);
    }

    public boolean closed() {
        return mark.filter(m -> !m.open()).isPresent();
    }

    public boolean isOn(String worker) {
        return kubernetesNode.equals(Optional.of(worker));
    }

    /** Returns whether it runs and has an address, so that its server can be asked. */
    public boolean canBeAsked() {
        return running && ip.isPresent();
    }

    /** Returns whether both pods have the same controller. Pods without one have nothing in common. */
    public boolean hasControllerOf(PodFacts other) {
        return reach.controller().isPresent() && reach.controller().equals(other.reach.controller());
    }

    /**
     * Returns the StatefulSet that has created the pod. Any pod can name a StatefulSet as its owner, so the pod's name must also be
     * that of the StatefulSet with an ordinal.
     */
    public Optional<String> ownStatefulSet() {
        return reach.statefulSet().filter(this::isNamedAfter);
    }

    /** Returns whether the pod has a name that this StatefulSet gives to its pods. */
    public boolean isNamedAfter(String statefulSet) {
        return name.startsWith(statefulSet + "-") && name.substring(statefulSet.length() + 1).matches("\\d+");
    }

    /** One of its IPs is this. */
    public boolean at(String host) {
        return ip.filter(host::equals).isPresent() || reach.ips().contains(host);
    }

    public PodFacts withoutTimeOfRequest() {
        Optional<StopRequest> request = leave.request().map(last -> new StopRequest(last.kind(), Instant.EPOCH));
        return new PodFacts(name, uid, ip, kubernetesNode, zone, nodeClosed, running, ready, terminating, volumes, mark, memoryLimit,
                connection, inService, reach, revision, sideCars, new DisruptionApproval(request, leave.label(), leave.admitted()));
    }
}
