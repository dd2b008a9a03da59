package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.pod.Revision;
import dev.redismaintenance.cluster.pod.ServerContainer;
import dev.redismaintenance.cluster.pod.TlsFiles;
import dev.redismaintenance.cluster.pod.UpdatePlan;
import dev.redismaintenance.cluster.pod.VolumeMount;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.kubernetes.pod.StatefulSetFacts;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.support.PodsAndSecrets;
import dev.redismaintenance.tools.e2e.StatefulSetRules;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Simulates the StatefulSets of a {@link SimulatedNamespace}, their controller and the kubelets. Pods and StatefulSets are
 * built as Kubernetes objects, and are read as the operator reads them. Unlike Kubernetes, this controller recreates a
 * pod of an {@code OrderedReady} StatefulSet without waiting for the pods with lower ordinals.
 */
public final class SimulatedStatefulSets {
    private final SimulatedNamespace namespace;
    private final Map<String, StatefulSet> sets = new LinkedHashMap<>();
    private final Map<String, StatefulSet> setsByPod = new HashMap<>();
    private final Map<String, Template> templatesByUid = new HashMap<>();
    private final Map<String, Crash> crashing = new TreeMap<>();
    /**
     * The last password in each Secret, which is kept after the Secret is deleted. The simulation ignores that a pod
     * cannot start without its Secret, because that happens with or without the operator.
     */
    private final Map<String, String> passwords = new HashMap<>();

    private final Set<String> deferredResizes = new HashSet<>();
    private final Set<String> startedUids = new HashSet<>();
    private final Map<String, Instant> startsByUid = new ConcurrentHashMap<>();
    private final Map<List<Object>, PodFacts> containers = new HashMap<>();

    /**
     * A version of a pod template.
     *
     * @param secret the name of the Secret with the server's password
     * @param cures whether the servers of this template start even if they crash with other templates
     */
    public record Template(String revision, boolean sidecar, Optional<String> secret, boolean cures) {
        public static final Template PLAIN = new Template("v1", false, Optional.empty(), false);

        /**
         * Returns the pod template of the next update. The name of its revision encodes what has changed, like the hash
         * in Kubernetes. Otherwise an update, a rollback and a different update would produce the same revision twice.
         */
        public Template next(Optional<String> newSecret, boolean cure) {
            String change = (cure ? "c" : "") + (newSecret.equals(secret) ? "" : "s");
            return new Template(revision + "+" + change, sidecar, newSecret, cure);
        }
    }

    /** How a server fails at each start. */
    public enum Crash {
        CONTAINER_ENDS,
        /** The server has served before its container ended. The pod has the data in an emptyDir. */
        CONTAINER_RESTARTS,
        /** The container has only an emptyDir and no probe, so the pod's status does not show whether the server has served. */
        CONTAINER_ENDS_ON_EMPTY_DIR,
        /** The server exits, but a wrapper script keeps its container running. */
        CONTAINER_STAYS,
        /**
         * The server exits, but a wrapper script keeps its container running. The server has served before, and has its
         * data in an emptyDir.
         */
        CONTAINER_STAYS_WITH_DATA;

        boolean keepsRunning() {
            return this == CONTAINER_STAYS || this == CONTAINER_STAYS_WITH_DATA;
        }

        boolean leavesData() {
            return this == CONTAINER_RESTARTS || this == CONTAINER_STAYS_WITH_DATA;
        }
    }

    /** One simulated StatefulSet. Its pods are named after their cluster, even if the StatefulSet has another name. */
    public final class StatefulSet {
        public final String name;
        public final Template first;

        private final String cluster;
        private StatefulSetRules rules;
        private Template wanted;
        private UpdatePlan plan;

        private StatefulSet(String name, String cluster, StatefulSetRules rules, Template first) {
            this.name = name;
            this.cluster = cluster;
            this.rules = rules;
            this.first = first;
            apply(first);
        }

        /** Changes the pod template, which starts a rolling update by the simulated StatefulSet controller. */
        public void apply(Template template) {
            wanted = template;
            var object = new StatefulSetBuilder()
                    .withNewMetadata()
                    .withName(name)
                    .endMetadata()
                    .withNewSpec()
                    .withReplicas(rules.replicas())
                    .withNewOrdinals(rules.first())
                    .withNewUpdateStrategy()
                    .withNewRollingUpdate()
                    .withPartition(rules.partition())
                    .endRollingUpdate()
                    .endUpdateStrategy()
                    .withNewTemplate()
                    .withSpec(spec(template))
                    .endTemplate()
                    .endSpec()
                    .withNewStatus()
                    .withUpdateRevision(template.revision())
                    .endStatus()
                    .build();
            StatefulSetFacts facts = StatefulSetFacts.of(object);
            plan = facts.update().orElseThrow();
            namespace.kubernetes.putTemplatePasswords(name, facts.passwords());
        }

        public Template wanted() {
            return wanted;
        }

        /** Adds a pod on this worker, and returns its name. Only the StatefulSet with the cluster's highest ordinal can grow. */
        public String scaleUp(String worker) {
            String pod = namespace.cluster(cluster).addPod(worker);
            setsByPod.put(pod, this);
            resize(1);
            run(namespace.pods.find(pod).orElseThrow());
            return pod;
        }

        /** Removes the pod with the highest ordinal, which must run and own nothing. */
        public void scaleDown() {
            namespace.pods.delete(lowerReplicas());
        }

        /** Lowers {@code replicas} by one, and returns the pod that the controller has to remove. */
        public String lowerReplicas() {
            String pod = cluster + "-" + (rules.first() + rules.replicas() - 1);
            resize(-1);
            namespace.scaledDown.add(pod);
            return pod;
        }

        /**
         * Asks the webhook once to delete a pod beyond {@code replicas}, as the controller does. Returns whether the
         * pod may be removed.
         */
        public boolean mayRemove(String pod) {
            return !namespace.pods.exists(pod)
                    || namespace.pods.isTerminating(pod)
                    || namespace.admits(pod, Disruption.Kind.CONTROLLER_DELETION);
        }

        /** Takes back a scale-down whose pod still exists. */
        public void raiseReplicas(String pod) {
            resize(1);
            namespace.scaledDown.remove(pod);
        }

        private void resize(int by) {
            rules = new StatefulSetRules(
                    rules.first(), rules.replicas() + by, rules.partition(), rules.parallel(), rules.maxUnavailable());
            apply(wanted);
        }

        public boolean isComplete() {
            boolean unchanged =
                    wanted.equals(first) && rules.ordinals().stream().noneMatch(n -> state(n).outdated());
            return unchanged || rules.isComplete(this::state);
        }

        private StatefulSetRules.PodState state(int ordinal) {
            PodFacts pod = namespace.pods.find(cluster + "-" + ordinal).orElseThrow();
            return new StatefulSetRules.PodState(!template(pod).equals(wanted), pod.ready());
        }

        private void replacePods() {
            for (int ordinal : rules.toDelete(this::state)) {
                PodFacts pod = namespace.pods.find(cluster + "-" + ordinal).orElseThrow();
                if (!namespace.stop(pod.name(), Disruption.Kind.CONTROLLER_DELETION)) {
                    assertFalse(
                            namespace.checksClusters() && crashOf(pod).equals(Optional.of(Crash.CONTAINER_ENDS)),
                            "the update of the crashed " + pod.name() + " is held");
                    return;
                }
            }
        }
    }

    public SimulatedStatefulSets(SimulatedNamespace namespace) {
        this.namespace = namespace;
        namespace.clusters().forEach(cluster -> cluster.servers.modelCrashLoops());
        namespace.pods.describeBy(
                this::describe, set -> Optional.ofNullable(sets.get(set)).map(one -> one.plan));
        namespace.start(() -> {
            namespace.pods.all().forEach(this::run);
            sets.values().forEach(StatefulSet::replacePods);
            return false;
        });
    }

    public StatefulSet add(String name, WatchedCluster cluster, StatefulSetRules rules, Template template) {
        StatefulSet set = new StatefulSet(name, cluster.name, rules, template);
        sets.put(name, set);
        rules.ordinals().stream().map(ordinal -> cluster.name + "-" + ordinal).forEach(pod -> {
            setsByPod.put(pod, set);
            run(namespace.pods.find(pod).orElseThrow());
        });
        return set;
    }

    /** Adds a StatefulSet like the one in the quickstart's sample, with all pods of the cluster. */
    public StatefulSet add(WatchedCluster cluster, Template template) {
        return add(
                cluster.name,
                cluster,
                new StatefulSetRules(0, cluster.topology.pods().size(), 0, true, Optional.empty()),
                template);
    }

    /**
     * Adds a StatefulSet with a typo in its arguments: no server has ever run, and no pod has a volume.
     *
     * @param cluster a cluster with the topology {@code Topology.of(0, 0, 0)}
     * @param workers the worker of each pod
     */
    public StatefulSet addNeverStarted(WatchedCluster cluster, List<String> workers) {
        StatefulSet set = add(cluster, Template.PLAIN);
        for (String worker : workers) {
            String pod = set.scaleUp(worker);
            namespace.pods.withoutVolume(pod);
            crash(pod, Crash.CONTAINER_ENDS);
        }
        return set;
    }

    public boolean areComplete() {
        return sets.values().stream().allMatch(StatefulSet::isComplete);
    }

    /** Crashes the server now and at each later start, until a new template or a person fixes the cause. */
    public void crash(String pod, Crash how) {
        crashing.put(pod, how);
        run(namespace.pods.find(pod).orElseThrow());
    }

    /** Fixes the cause of the server's crashes, and returns whether the server was crashing. */
    public boolean repair(String name) {
        PodFacts pod = namespace.pods.find(name).orElseThrow();
        boolean crashed = crashOf(pod).isPresent();
        crashing.remove(name);
        if (crashed && pod.ip().isPresent()) {
            namespace.clusterOf(name).disturb();
            namespace.clusterOf(name).servers.restart(name);
            startedUids.remove(pod.uid());
            run(pod);
        }
        return crashed;
    }

    /** Sets whether the kubelet defers a resize of the pod, because its worker lacks the room. */
    public void deferResize(String name, boolean deferred) {
        String uid = namespace.pods.find(name).orElseThrow().uid();
        if (deferred) {
            deferredResizes.add(uid);
        } else {
            deferredResizes.remove(uid);
        }
    }

    /** The kubelet restarts the running server in its pod, as after a resize. */
    public void restart(String name) {
        PodFacts pod = namespace.pods.find(name).orElseThrow();
        namespace.clusterOf(name).fail(name);
        namespace.clusterOf(name).servers.restart(name);
        startedUids.remove(pod.uid());
        startsByUid.remove(pod.uid());
        run(pod);
    }

    public boolean crashes(String pod) {
        return crashing.containsKey(pod)
                && namespace.pods.find(pod).flatMap(this::crashOf).isPresent();
    }

    public void repairAll() {
        List.copyOf(crashing.keySet()).forEach(this::repair);
    }

    /** Lets all running servers of the pod's cluster accept the password of its StatefulSet's template. */
    public void acceptNewPassword(String pod) {
        WatchedCluster cluster = namespace.clusterOf(pod);
        password(setsByPod.get(pod).wanted)
                .ifPresent(password -> cluster.pods().forEach(one -> cluster.servers.acceptPassword(one, password)));
    }

    private Optional<String> password(Template template) {
        template.secret()
                .ifPresent(name -> namespace
                        .kubernetes
                        .secret(InMemoryKubernetes.NAMESPACE, name)
                        .ifPresent(keys -> passwords.put(name, keys.get("password"))));
        return template.secret().map(passwords::get);
    }

    private Optional<Crash> crashOf(PodFacts pod) {
        return Optional.ofNullable(crashing.get(pod.name()))
                .filter(how -> !template(pod).cures());
    }

    /**
     * Gives a newly started server the password of its template, and kills the server if it is set to crash. A server
     * reads its password only when it starts.
     */
    private void run(PodFacts pod) {
        WatchedCluster cluster = namespace.clusterOf(pod.name());
        if (pod.ip().isPresent() && startedUids.add(pod.uid())) {
            password(template(pod)).ifPresent(password -> cluster.servers.requirePassword(pod.name(), password));
        }
        if (crashOf(pod).isPresent() && cluster.servers.up(pod.name())) {
            cluster.fail(pod.name());
        }
    }

    private Template template(PodFacts pod) {
        return templatesByUid.computeIfAbsent(pod.uid(), uid -> templateOfNew(pod));
    }

    private Template templateOfNew(PodFacts pod) {
        StatefulSet set = setsByPod.get(pod.name());
        int ordinal = Integer.parseInt(pod.name().substring(set.cluster.length() + 1));
        return set.rules.updates(ordinal) ? set.wanted : set.first;
    }

    private PodFacts describe(PodFacts pod) {
        Template template = template(pod);
        boolean scheduled = pod.ip().isPresent();
        boolean runs = pod.running()
                || (scheduled && crashOf(pod).filter(Crash::keepsRunning).isPresent());
        // A server that crashes at its start must never look ready, although the simulation kills it only in the next
        // second.
        boolean ready = pod.ready() && crashOf(pod).isEmpty();
        PodFacts read = containers.computeIfAbsent(
                List.of(template, scheduled, runs, ready), key -> read(template, scheduled, runs, ready));
        String set = setsByPod.get(pod.name()).name;
        boolean keepsEnding = scheduled && crashOf(pod).equals(Optional.of(Crash.CONTAINER_ENDS_ON_EMPTY_DIR));
        Reach reach = new Reach(
                List.of(),
                Optional.of(new Reach.Controller("StatefulSet", set, true)),
                read.reach().listening(),
                false,
                read.reach().started().map(any -> startOf(pod)),
                Optional.empty(),
                Optional.empty(),
                read.reach().standstill(),
                false,
                false,
                read.reach().passwords(),
                scheduled && crashOf(pod).filter(Crash::leavesData).isPresent(),
                new ServerContainer(
                        InMemoryKubernetes.NAMESPACE,
                        Optional.of("server"),
                        TlsFiles.NONE,
                        false,
                        keepsEnding,
                        keepsEnding
                                ? List.of(new VolumeMount("/data", VolumeMount.Files.END_WITH_POD, Optional.empty()))
                                : claims(pod),
                        deferredResizes.contains(pod.uid())),
                Optional.empty(),
                read.reach().immutable());
        return new PodFacts(
                pod.name(),
                pod.uid(),
                pod.ip(),
                pod.kubernetesNode(),
                pod.zone(),
                pod.nodeClosed(),
                read.running(),
                read.ready(),
                pod.terminating(),
                pod.volumes(),
                pod.mark(),
                pod.memoryLimit(),
                pod.connection(),
                pod.inService(),
                reach,
                Optional.of(new Revision("StatefulSet " + set, template.revision())),
                read.sideCars(),
                pod.leave());
    }

    private static List<VolumeMount> claims(PodFacts pod) {
        return pod.volumes().stream()
                .map(claim -> new VolumeMount("/data", VolumeMount.Files.FOLLOW_POD, Optional.of(claim)))
                .toList();
    }

    private Instant startOf(PodFacts pod) {
        return startsByUid.computeIfAbsent(
                pod.uid(), uid -> namespace.world.clock().instant());
    }

    private static PodFacts read(Template template, boolean scheduled, boolean runs, boolean ready) {
        String running = "{running: {startedAt: '2026-01-01T00:00:00Z'}}";
        String status =
                """
                phase: Running
                conditions: [{type: Ready, status: "%s"}]
                containerStatuses:
                  - {name: server, containerID: id, ready: %s, state: %s}
                """.formatted(ready ? "True" : "False", ready, runs ? running : "{waiting: {reason: CrashLoopBackOff}}")
                        + (template.sidecar() ? "  - {name: exporter, ready: true, state: " + running + "}" : "");
        return PodReader.read(new PodBuilder()
                .withNewMetadata()
                .withName("any")
                .endMetadata()
                .withSpec(spec(template))
                .withStatus(Serialization.unmarshal(scheduled ? status : "phase: Pending", PodStatus.class))
                .build());
    }

    private static PodSpec spec(Template template) {
        String variable = template.secret()
                .map(name -> PodsAndSecrets.variable("REDIS_PASSWORD", name, "password"))
                .orElse("");
        return Serialization.unmarshal(
                "containers: [{name: server, args: [valkey-server], ports: [{containerPort: 6379}], env: [" + variable
                        + "]}" + (template.sidecar() ? ", {name: exporter, image: exporter}]" : "]"),
                PodSpec.class);
    }
}
