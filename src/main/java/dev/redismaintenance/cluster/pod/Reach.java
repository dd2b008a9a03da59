package dev.redismaintenance.cluster.pod;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a pod's spec and status tell of how its server is reached.
 *
 * @param ips        all its IPs; two where the Kubernetes cluster has both kinds
 * @param controller what keeps the pod: it is made again by it
 * @param ofMachine  its IPs are those of its machine (hostNetwork), at which others may be reached too
 * @param started    since when its server's container runs; empty while that does not run
 * @param astray     the name that its server announces, where clients that go by it would not find the pod yet
 * @param instance   what it was installed as, by its label {@code app.kubernetes.io/instance}
 * @param standstill why its server does not run, where the pod's status tells
 * @param automatic  the pod itself asks for automatic maintenance
 * @param ignored    its annotation says that it is no cluster node
 * @param passwords  the keys of Secrets from which its server may take its password, the likeliest first
 * @param restartsWithData a restart of its server may find data in an emptyDir that a deletion would lose
 * @param placement  the value of its annotation {@link PlacementMode#ANNOTATION}
 */
public record Reach(List<String> ips, Optional<Controller> controller, Listening listening, boolean ofMachine,
                    Optional<Instant> started, Optional<String> astray, Optional<String> instance,
                    Optional<String> standstill, boolean automatic, boolean ignored, List<PasswordSource> passwords,
        boolean restartsWithData, ServerContainer container,
        Optional<String> placement, ImmutablePodSpec immutable) {
    public static final Reach UNKNOWN = new Reach(List.of(), Optional.empty(), Listening.UNSAID);

    public Reach {
        ips = List.copyOf(ips);
        passwords = List.copyOf(passwords);
    }

    public Reach(List<String> ips, Optional<Controller> controller, Listening listening) {
        this(ips, controller, listening, false, Optional.empty(), Optional.empty());
    }

    public Reach(List<String> ips, Optional<Controller> controller, Listening listening, boolean ofMachine,
                 Optional<Instant> started, Optional<String> astray) {
        this(ips, controller, listening, ofMachine, started, astray, Optional.empty(), Optional.empty(), false);
    }

    public Reach(List<String> ips, Optional<Controller> controller, Listening listening, boolean ofMachine, Optional<Instant> started,
                 Optional<String> astray, Optional<String> instance, Optional<String> standstill, boolean automatic) {
        this(ips, controller, listening, ofMachine, started, astray, instance, standstill, automatic, false);
    }

    public Reach(List<String> ips, Optional<Controller> controller, Listening listening, boolean ofMachine, Optional<Instant> started,
                 Optional<String> astray, Optional<String> instance, Optional<String> standstill, boolean automatic, boolean ignored) {
        this(ips, controller, listening, ofMachine, started, astray, instance, standstill, automatic, ignored, List.of(), false,
                ServerContainer.UNKNOWN, Optional.empty(), ImmutablePodSpec.UNKNOWN);
    }

    /** Returns the name of the StatefulSet that controls the pod. */
    public Optional<String> statefulSet() {
        return controller.filter(Controller::statefulSet).map(Controller::name);
    }

    Reach with(Listener configured) {
        Listening there = new Listening(Optional.of(configured.port()), configured.tls(), "its configuration file", listening.server());
        return new Reach(ips, controller, there, ofMachine, started, astray, instance, standstill, automatic, ignored, passwords,
                restartsWithData, container.with(configured.files()), placement, immutable);
    }

    Reach astray(String name) {
        return new Reach(ips, controller, listening, ofMachine, started, Optional.of(name), instance, standstill, automatic, ignored,
                passwords, restartsWithData, container, placement, immutable);
    }

    /** @param statefulSet Kubernetes' own; others may have the same kind */
    public record Controller(String kind, String name, boolean statefulSet) {
        /** They keep pods of anything. */
        private static final Set<String> COMMON =
                Set.of("StatefulSet", "Deployment", "ReplicaSet", "ReplicationController", "DaemonSet", "Job");

        /** May each keep a shard of one cluster? Those of Kubernetes' own kinds are called alike then, but for a number. */
        public boolean like(Controller other) {
            return kind.equals(other.kind) && (!COMMON.contains(kind) || series(name).equals(series(other.name)));
        }

        private static String series(String name) {
            return name.replaceAll("\\d+", "0");
        }

        /** As a person calls it, and as a snapshot has it. */
        @Override
        public String toString() {
            return kind + " " + name;
        }
    }
}
