package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.text.PodText;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.ConnectionDiagnosis;
import dev.redismaintenance.operator.connect.PodPasswordLogins;
import dev.redismaintenance.operator.connect.RequestedConnection;
import dev.redismaintenance.operator.connect.UnlistedPodMessages;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.operator.resource.ProgressRecord.Fact;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sorts the pods of a worker by what their servers answer.
 * <ol>
 * <li>A pod is a cluster node if its server knows other nodes or owns slots. A silent pod is one if another server names it, unless its
 * address has passed from a failed node to another program.</li>
 * <li>A person has to decide about a pod whose server cannot be read, for example because of a password or TLS. The same holds for a silent
 * pod if no cluster node of the namespace answers, if its own cluster may be unreadable or silent too, or if its port is unknown. A manual
 * maintenance asks this only before it begins, because the pods are silent while the worker is down.</li>
 * <li>A pod that is silent or does not run may hold a node that is down. It is a suspect if its controller has other members, or a
 * server names it. The {@link Observer} then decides.</li>
 * <li>All other pods are ignored: nothing listens there, or no server in cluster mode, or one that belongs to no cluster. So is a stopped
 * server whose pod has no data, unless it is of a known cluster.</li>
 * </ol>
 * The annotation that {@link UnlistedPodMessages} names settles the second case for a pod that nothing connects with a cluster. A pod
 * that does not listen on the requested port may be of another cluster, so it is asked again with its own settings.
 */
public final class PodClassifier {
    private static final Logger LOG = LoggerFactory.getLogger(PodClassifier.class);

    private final Kubernetes kubernetes;
    private final ClusterDiscovery discovery;

    /**
     * @param nodes    pods that are cluster nodes
     * @param troubles by pod, why that could not be found out
     * @param ignored  pods that are none
     * @param suspects pods that may hold a node that is down
     */
    record Found(List<String> nodes, Map<String, Trouble> troubles, List<String> ignored, List<String> suspects) {
        Found(List<String> nodes, Map<String, Trouble> troubles, List<String> ignored) {
            this(nodes, troubles, ignored, new ArrayList<>());
        }

        private void unreachable(String pod, String why) {
            troubles.put(pod, new Trouble(Reason.NodeUnreachable, why));
        }
    }

    /** Why a pod has given no report, where that tells something. */
    private enum Silence {
        /** What answers is no server of a cluster. */
        NO_SERVER,
        /** Nothing listens there. */
        CLOSED,
        /** Nothing listens where its server was looked for, and that was a guess. */
        LOST,
        /** Another program answers at a port that may not be the server's. */
        OTHER_PROGRAM,
        /** It does not answer, for whatever reason. */
        SILENT
    }

    /**
     * @param blame       what was tried
     * @param ownPassword the trouble is with the password that the pod refers to
     */
    private record Answer(
            PodFacts pod,
            Optional<NodeReport> report,
            Optional<Trouble> trouble,
            Optional<Silence> silence,
            String blame,
            boolean ownPassword) {
        static Answer of(PodFacts pod, NodeReport report) {
            return new Answer(pod, Optional.of(report), Optional.empty(), Optional.empty(), "", false);
        }

        static Answer of(PodFacts pod, Trouble trouble, boolean ownPassword) {
            return new Answer(pod, Optional.empty(), Optional.of(trouble), Optional.empty(), "", ownPassword);
        }

        static Answer of(PodFacts pod, Silence silence, String blame) {
            return new Answer(pod, Optional.empty(), Optional.empty(), Optional.of(silence), blame, false);
        }

        boolean none() {
            return silence.filter(Silence.NO_SERVER::equals).isPresent();
        }

        boolean closed() {
            return lost() || silence.filter(Silence.CLOSED::equals).isPresent();
        }

        boolean otherProgram() {
            return silence.filter(Silence.OTHER_PROGRAM::equals).isPresent();
        }

        boolean silent() {
            return silence.filter(Silence.SILENT::equals).isPresent();
        }

        /** A closed port shows that a pod is no cluster node only while the pod is ready. Otherwise its server may have crashed. */
        boolean mayBeDown() {
            return silent() || closed() && !pod.ready();
        }

        /** The pod's status or its closed port shows that no server runs. Silence alone does not. */
        boolean stopped() {
            return !pod.ready() && (closed() && !lost() || (silent() || lost()) && pod.containerIsDown());
        }

        boolean hasNothingToLose() {
            return stopped() && !pod.mayHaveStoredData();
        }

        boolean lost() {
            return silence.filter(Silence.LOST::equals).isPresent();
        }

        boolean member() {
            return report.filter(r -> !r.alone() || !r.own().slots().isEmpty()).isPresent();
        }
    }

    public PodClassifier(Kubernetes kubernetes, ClusterDiscovery discovery) {
        this.kubernetes = kubernetes;
        this.discovery = discovery;
    }

    /** Returns those of the running pods whose servers answer as members of a cluster. */
    List<String> members(MaintenanceRequest resource, List<PodFacts> pods, ServerAnswerCache round)
            throws KubernetesException {
        return ask(resource, pods, round).stream()
                .filter(Answer::member)
                .map(a -> a.pod().name())
                .toList();
    }

    Found on(MaintenanceRequest resource, List<PodFacts> pods, ServerAnswerCache round) throws KubernetesException {
        String worker = resource.spec().getNodeName();
        List<PodFacts> here = pods.stream().filter(p -> p.canBeAsked() && p.isOn(worker)).toList();
        List<Answer> answers = ask(resource, here, round);
        List<String> nodes = new ArrayList<>();
        Map<String, Trouble> troubles = new TreeMap<>();
        List<Answer> silent = new ArrayList<>();
        List<String> ignored = new ArrayList<>();
        for (Answer a : answers) {
            if (a.member()) {
                nodes.add(a.pod().name());
            } else if (a.trouble().isPresent()) {
                troubles.put(a.pod().name(), a.trouble().get());
            } else if (a.none() || a.report().isPresent()) {
                ignored.add(a.pod().name());
            } else {
                silent.add(a);
            }
        }
        Found found = new Found(nodes, troubles, ignored);
        List<PodFacts> stopped = pods.stream()
                .filter(p -> !p.canBeAsked() && p.isOn(worker))
                .filter(p -> p.reach().listening().server()
                        || pods.stream().anyMatch(other -> other.running() && siblings(p, other)))
                .toList();
        if (silent.isEmpty() && troubles.isEmpty() && stopped.isEmpty()) {
            return found;
        }
        List<Answer> all = new ArrayList<>(answers);
        all.addAll(ask(resource, pods.stream().filter(p -> p.canBeAsked() && !p.isOn(worker)).toList(), round));
        if (!silent.isEmpty()) {
            all.addAll(ask(resource, unrecognised(resource, silent, all), round));
            judge(silent, all, resource, found);
            doubt(silent, all, resource, found);
        }
        stopped.stream()
                .filter(p -> ofKnownCluster(p, all))
                .forEach(p -> found.suspects().add(p.name()));
        for (Answer a : answers) {
            if (troubles.containsKey(a.pod().name()) && !ofKnownCluster(a.pod(), all)) {
                unlisted(resource, a, all, found);
            }
            if (a.stopped()) {
                boolean held = resource.requestedBy().isPresent();
                troubles.computeIfPresent(a.pod().name(),
                        (pod, trouble) -> UnlistedPodMessages.stopped(trouble, resource.namespace(), pod, held));
            }
        }
        return found;
    }

    /** Returns whether a server names the pod, or another pod of its controller is a member. */
    private static boolean ofKnownCluster(PodFacts pod, List<Answer> all) {
        return rows(all).anyMatch(row -> UnreachablePodMatcher.names(row, pod))
                || all.stream().anyMatch(a -> a.member() && siblings(pod, a.pod()));
    }

    /** Returns whether none of these pods can form a cluster with the pod: it has no sibling there without the annotation ignore. */
    static boolean isSingle(PodFacts pod, Stream<PodFacts> unread) {
        return unread.noneMatch(other -> !other.reach().ignored() && siblings(pod, other));
    }

    private static boolean siblings(PodFacts one, PodFacts other) {
        return !one.name().equals(other.name()) && one.hasControllerOf(other);
    }

    /** Handles a pod that cannot be read and that no known cluster lists. Unreadable pods of its controller may be its cluster. */
    private void unlisted(MaintenanceRequest resource, Answer answer, List<Answer> all, Found found)
            throws KubernetesException {
        PodFacts pod = answer.pod();
        boolean single =
                isSingle(pod, all.stream().filter(a -> a.trouble().isPresent()).map(Answer::pod));
        boolean optedIn = isProtected(resource, pod) && kubernetes.hasOptedIn(resource.namespace(), pod);
        boolean besideCluster = all.stream().anyMatch(Answer::member);
        if (pod.reach().ignored() && optedIn) {
            found.troubles().compute(pod.name(), (name, trouble) -> UnlistedPodMessages.optedIn(trouble));
        } else if (pod.reach().ignored() && single) {
            found.troubles().remove(pod.name());
            found.ignored().add(pod.name());
        } else if (pod.reach().ignored()) {
            found.troubles().compute(pod.name(), (name, trouble) -> UnlistedPodMessages.notIgnored(trouble));
        } else if (besideCluster && !answer.ownPassword()) {
            found.troubles().compute(pod.name(), (name, trouble) -> UnlistedPodMessages.besideCluster(trouble, optedIn));
        } else if (besideCluster || single) {
            found.troubles().compute(pod.name(), (name, trouble) -> UnlistedPodMessages.alone(trouble, optedIn));
        }
    }

    /** A pod that the webhook holds gets the same answer, whoever has asked for the maintenance of its worker. */
    private static boolean isProtected(MaintenanceRequest resource, PodFacts pod) {
        return resource.automatic() || pod.leave().request().isPresent();
    }

    /** A manual maintenance has judged all pods before it began. An automatic maintenance begins cluster by cluster. */
    private static boolean wasJudged(MaintenanceRequest resource, PodFacts pod) {
        return resource.is(Fact.CLOSED) && !isProtected(resource, pod);
    }

    /** Sorts the silent pods by what the other servers say of them. */
    private static void judge(List<Answer> silent, List<Answer> all, MaintenanceRequest resource, Found found) {
        Set<String> named = named(all);
        Set<String> failed = rows(all)
                .filter(NodeRow::failed)
                .map(row -> row.address().host())
                .collect(Collectors.toSet());
        boolean blind = all.stream().noneMatch(Answer::member);
        List<PodFacts> reticent = all.stream()
                .filter(a -> a.trouble().isPresent())
                .map(Answer::pod)
                .filter(p -> !p.reach().ignored() || ofKnownCluster(p, all))
                .toList();
        boolean complete = accountedFor(all);
        for (Answer a : silent) {
            boolean judged = wasJudged(resource, a.pod());
            String pod = a.pod().name();
            boolean another = (a.closed() || resource.is(Fact.CLOSED)) && another(a.pod(), all);
            if (named.stream().anyMatch(a.pod()::at)
                    || named.contains(pod)
                    || !another && failed.stream().anyMatch(a.pod()::at)) {
                found.nodes().add(pod);
            } else if (ofKnownCluster(a.pod(), all) && !another) {
                found.suspects().add(pod);
            } else if (a.hasNothingToLose()) {
                found.ignored().add(pod);
            } else if (blind || !judged && reticent.stream().anyMatch(r -> mayShareCluster(a, r, complete))) {
                String why = "it does not answer, and "
                        + (blind ? "no cluster node of the namespace answers either" : "may be a cluster node");
                found.unreachable(pod, why + refusalOfAlike(a.pod(), all).orElse(a.blame()));
            } else if (!judged && ofSilentCluster(a, all, isProtected(resource, a.pod()))) {
                found.unreachable(pod, "it does not answer, nor do other pods like it, so they may form a cluster" + a.blame());
            } else if (a.lost() && !judged) {
                found.unreachable(pod, "it runs a Redis or Valkey server, but its port cannot be determined" + a.blame());
            } else {
                found.ignored().add(pod);
            }
        }
    }

    /**
     * A silent server may be a node that announces an address of no pod, even if its controller has no other pod. It is not ignored while
     * such a node, with slots, has not answered.
     */
    private static void doubt(List<Answer> silent, List<Answer> all, MaintenanceRequest resource, Found found) {
        Set<NodeId> answered = answered(all);
        boolean missing = rows(all)
                .filter(row -> !row.slots().isEmpty() && !answered.contains(row.id()))
                .anyMatch(row -> all.stream().noneMatch(a -> UnreachablePodMatcher.names(row, a.pod())));
        for (Answer a : silent) {
            boolean judged = wasJudged(resource, a.pod());
            boolean server = !a.pod().reach().ignored() && all.stream().anyMatch(other -> other.member() && alike(a.pod(), other.pod()));
            if (missing && server && !judged && !a.hasNothingToLose() && found.ignored().remove(a.pod().name())) {
                String why = "it does not answer, and it may be a primary that the other nodes name by another address";
                found.unreachable(a.pod().name(), why + a.blame());
            }
        }
    }

    /**
     * Returns whether a pod without an answer may be of the same cluster as one whose server cannot be read.
     *
     * @param complete whether every node of the known clusters has answered
     */
    private static boolean mayShareCluster(Answer answer, PodFacts unreadable, boolean complete) {
        if (!answer.closed()) {
            return !complete || alike(unreadable, answer.pod());
        }
        return siblings(unreadable, answer.pod()) || answer.mayBeDown() && alike(unreadable, answer.pod());
    }

    /** Returns whether the pod and others like it may be a cluster of which no server answers: behind a NetworkPolicy, or all crashed. */
    private static boolean ofSilentCluster(Answer answer, List<Answer> all, boolean optedIn) {
        PodFacts pod = answer.pod();
        boolean server =
                optedIn || pod.reach().listening().server() && !pod.reach().ignored();
        List<Answer> others =
                all.stream().filter(a -> !a.pod().name().equals(pod.name())).toList();
        return server
                && answer.mayBeDown()
                && others.stream()
                        .filter(a -> siblings(pod, a.pod()))
                        .noneMatch(a -> a.none() || a.report().isPresent())
                && others.stream().anyMatch(a -> a.mayBeDown() && alike(pod, a.pod()) && !ofKnownCluster(a.pod(), all));
    }

    /** A server of the same kind that answers with an error tells more than the silence of a pod whose worker may be down. */
    private static Optional<String> refusalOfAlike(PodFacts pod, List<Answer> all) {
        return all.stream()
                .filter(a -> !a.pod().reach().ignored() && alike(a.pod(), pod))
                .flatMap(a ->
                        a.trouble().map(t -> ". In " + PodText.about(a.pod().name(), t.message())).stream())
                .findFirst();
    }

    /**
     * Returns more pods on other workers that may name a silent one. Servers that do not look like it are not among the pods that were
     * asked: all pods are candidates if no server has answered, and otherwise those of a StatefulSet whose pod here is not ready.
     */
    private List<PodFacts> unrecognised(MaintenanceRequest resource, List<Answer> silent, List<Answer> answers)
            throws KubernetesException {
        PodQuery query =
                answers.stream().noneMatch(a -> a.member() || a.trouble().isPresent())
                        ? PodQuery.ALL
                        : PodQuery.ownedBy(silent.stream()
                                .filter(a -> !a.pod().ready())
                                .flatMap(a -> a.pod().reach().controller().stream())
                                .filter(Reach.Controller::statefulSet)
                                .toList());
        if (!kubernetes.selectsPods() || query.equals(PodQuery.NONE)) {
            return List.of();
        }
        Set<String> asked = answers.stream().map(a -> a.pod().name()).collect(Collectors.toSet());
        List<PodFacts> more = kubernetes.pods(resource.namespace(), query);
        return more.stream()
                .filter(p -> p.canBeAsked() && !asked.contains(p.name()))
                .filter(p -> !p.isOn(resource.spec().getNodeName()))
                .toList();
    }

    private static Set<NodeId> answered(List<Answer> answers) {
        return answers.stream().flatMap(a -> a.report().stream()).map(NodeReport::id).collect(Collectors.toSet());
    }

    /** Returns whether every node that a server names has answered too. */
    private static boolean accountedFor(List<Answer> answers) {
        Set<NodeId> answered = answered(answers);
        return answers.stream()
                .filter(Answer::member)
                .flatMap(a -> a.report().stream())
                .flatMap(r -> r.rows().stream())
                // a dead one without slots may never be forgotten
                .filter(row ->
                        !row.handshake() && !(row.failed() && row.slots().isEmpty() && row.role() == Role.PRIMARY))
                .map(NodeRow::id)
                .allMatch(answered::contains);
    }

    /** Returns whether the specs of the two pods allow that they are of one cluster. */
    private static boolean alike(PodFacts one, PodFacts other) {
        boolean servers =
                one.reach().listening().server() && other.reach().listening().server();
        return servers
                || one.reach()
                        .controller()
                        .filter(c -> other.reach().controller().filter(c::like).isPresent())
                        .isPresent();
    }

    /** Returns whether the pod runs another program: it has no server's command, and its controller has no member that answers. */
    private static boolean another(PodFacts pod, List<Answer> answers) {
        return pod.reach().controller().isPresent()
                && !pod.reach().listening().server()
                && answers.stream().noneMatch(a -> a.member() && a.pod().hasControllerOf(pod));
    }

    private static Stream<NodeRow> rows(List<Answer> answers) {
        return answers.stream()
                .flatMap(a -> a.report().stream())
                .flatMap(r -> r.rows().stream())
                .filter(row -> !row.addressUnknown());
    }

    /** Addresses of those that have not failed, and names of pods that announced hostnames begin with. */
    private static Set<String> named(List<Answer> answers) {
        Set<String> names = new HashSet<>();
        rows(answers).forEach(row -> {
            if (!row.failed()) {
                names.add(row.address().host());
            }
            row.podByHostname().ifPresent(names::add);
        });
        return names;
    }

    private List<Answer> ask(MaintenanceRequest resource, List<PodFacts> pods, ServerAnswerCache round)
            throws KubernetesException {
        Optional<RequestedConnection> requested = ClusterDiscovery.requestedBy(resource);
        List<Answer> answers = ask(resource, requested, pods, round);
        if (requested.map(request -> request.spec().getPort()).isEmpty()) {
            return answers;
        }
        List<PodFacts> closed =
                answers.stream().filter(a -> a.closed() || a.otherProgram()).map(Answer::pod).toList();
        Map<PodFacts, Answer> others =
                ask(resource, Optional.empty(), closed, round).stream().collect(Collectors.toMap(Answer::pod, a -> a));
        return answers.stream().map(a -> others.getOrDefault(a.pod(), a)).toList();
    }

    private List<Answer> ask(
            MaintenanceRequest resource, Optional<RequestedConnection> requested, List<PodFacts> pods, ServerAnswerCache round)
            throws KubernetesException {
        List<ClusterDiscovery.Reply> replies =
                discovery.askEach(resource.namespace(), requested, pods, round);
        return IntStream.range(0, pods.size())
                .mapToObj(i -> answer(resource, pods.get(i), replies.get(i)))
                .toList();
    }

    private Answer answer(MaintenanceRequest resource, PodFacts pod, ClusterDiscovery.Reply reply) {
        if (reply instanceof ClusterDiscovery.Reply.Failure failure) {
            return unanswered(resource, pod, failure.chosen(), failure.cause());
        }
        return reply instanceof ClusterDiscovery.Reply.Report answered
                ? Answer.of(pod, answered.report())
                : Answer.of(pod, ((ClusterDiscovery.Reply.NotAsked) reply).invalid(), false);
    }

    /** Hints cost a call to the API server, so they are read only for a pod that may stop the maintenance. */
    private PodFailureHints hints(MaintenanceRequest resource, PodFacts pod, ServerException e) {
        if (PodPasswordLogins.explains(e)
                || pod.reach().ignored()
                || !pod.isOn(resource.spec().getNodeName())) {
            return PodFailureHints.NONE;
        }
        try {
            return kubernetes.hints(resource.namespace(), pod.name());
        } catch (KubernetesException unread) {
            LOG.debug("the message about pod {} has no hint: {}", pod.name(), unread.getMessage());
            return PodFailureHints.NONE;
        }
    }

    private Answer unanswered(MaintenanceRequest resource, PodFacts pod, ConnectionChoice chosen, ServerException e) {
        return switch (e.kind()) {
            case NotClusterMode, NotRedis, Sentinel -> chosen.showsNoClusterNode(pod, e)
                    ? Answer.of(pod, Silence.NO_SERVER, "")
                    : new Answer(pod, Optional.empty(), Optional.of(chosen.trouble(e)), Optional.of(Silence.OTHER_PROGRAM), "", false);
            case Unreachable -> Answer.of(pod, silence(pod, chosen, e), chosen.blame(e.kind()));
            case AuthenticationFailed, TlsMismatch ->
                Answer.of(pod, ConnectionDiagnosis.of(e, chosen, hints(resource, pod, e)), PodPasswordLogins.explains(e));
            case NotPermitted, SettingsInvalid, Loading, OutOfMemory, Refused, Unsupported ->
                Answer.of(pod, chosen.trouble(e), false);
        };
    }

    private static Silence silence(PodFacts pod, ConnectionChoice chosen, ServerException e) {
        if (!e.nothingListens()) {
            return Silence.SILENT;
        }
        return chosen.guessed() && pod.reach().listening().server() ? Silence.LOST : Silence.CLOSED;
    }
}
