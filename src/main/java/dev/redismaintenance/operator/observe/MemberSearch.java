package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Copies;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.kubernetes.PodQuery;
import dev.redismaintenance.kubernetes.pod.PodReader;
import dev.redismaintenance.operator.connect.ConnectionChoice;
import dev.redismaintenance.operator.connect.LoginStrategy;
import dev.redismaintenance.operator.connect.PodConnection;
import dev.redismaintenance.operator.connect.ConnectionChooser;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the answers of servers from one pod to all pods of its cluster, for {@link ClusterDiscovery}. It needs no label.
 *
 * <ol>
 * <li>A pod whose IP is in {@code CLUSTER NODES} is asked at the port named there. If nothing listens, the pod's own port is tried,
 *     because an announced port may be only for clients.</li>
 * <li>A node may announce an address that no pod has. The other pods of the members' controllers are then asked for their node IDs, and so
 *     is the pod that its hostname names. An answer counts only if the cluster knows the ID.</li>
 * <li>Nodes that are still missing are sought among pods with a similar controller or a server's command. These may be anybody's, so they
 *     get the login only if they demand one ({@link AnonymousFirstQuery}).</li>
 * <li>A pod with its worker's address (hostNetwork) comes last, unless its port or controller matches. The address may also be a NodePort
 *     of another pod's server.</li>
 * <li>A pod that answers with the node ID of another pod is no cluster node ({@link SharedNodeIds}).</li>
 * <li>The answer of a pod that the cluster does not accept is left out ({@link UnlistedPods}). So no decision rests on it.</li>
 * </ol>
 */
final class MemberSearch {
    /** A pod's address is gone before its status says so, and a connection to it waits for the whole timeout. */
    private static final Duration STOPPING = Duration.ofMillis(150);
    private static final Set<ServerException.Kind> OF_SETTINGS = Set.of(ServerException.Kind.TlsMismatch,
            ServerException.Kind.AuthenticationFailed, ServerException.Kind.SettingsInvalid, ServerException.Kind.NotRedis);

    private final Servers servers;
    private final Executor executor;
    private final Collection<PodFacts> pods;
    private final ConnectionChooser routes;
    private final ServerAnswerCache answers;
    /** The pods by address. Every node names every other, so each address is looked up once. */
    private final Map<String, List<PodFacts>> places = new HashMap<>();
    private final Map<String, Asked> asked = new LinkedHashMap<>();
    /** What they say of the nodes, each line once: the servers of a big cluster say nearly the same. Read anew when others have answered. */
    private Optional<List<NodeRow>> told = Optional.empty();
    /** Answers that do not count, as nobody of the cluster knows whose they are; one that is asked later may. */
    private final Map<String, Asked> strangers = new LinkedHashMap<>();

    /** The pods that have answered with the node ID of another pod. */
    private final Map<String, Asked> borrowed = new HashMap<>();
    /** The pods that the cluster does not accept. A server that is asked later may list them. */
    private final Map<String, Unlisted> unlisted = new LinkedHashMap<>();
    /** By pod, the node IDs that the snapshots have recorded for it. */
    private Map<String, Set<NodeId>> snapshots = Map.of();
    /** The controller of the silent pod whose cluster was looked for. */
    private Optional<Reach.Controller> around = Optional.empty();

    /** The nodes that are sought. */
    private Predicate<NodeRow> sought = row -> true;

    private record Asked(Probe probe, Endpoint endpoint, ConnectionChoice chosen, Optional<ServerException> error) {
        Optional<NodeReport> report() {
            return probe.report();
        }
    }

    private record Unlisted(Asked answer, ServerException why) {
    }

    /**
     * @param named    the node that is listed there; it has to answer, for the answer to count at a place that was guessed
     * @param stranger it may be anybody's
     */
    private record Question(PodFacts pod, List<String> hosts, Optional<NodeRow> named, boolean stranger) {
        List<Integer> ports(PodConnection route) {
            return Stream.of(named.map(row -> row.address().port()), Optional.of(route.chosen().port()),
                    pod.reach().listening().port().filter(own -> stranger))
                    .flatMap(Optional::stream).filter(p -> p > 0).distinct().toList();
        }

        Endpoint first(PodConnection route) {
            return route.to(hosts.stream().findFirst().orElse(""), ports(route).get(0));
        }
    }

    MemberSearch(Servers servers, Executor executor, Collection<PodFacts> pods, ConnectionChooser routes, ServerAnswerCache answers) {
        this.answers = answers;
        this.servers = servers;
        this.executor = executor;
        this.pods = pods;
        this.routes = routes;
    }

    /** Returns this search with the answer of one more pod, whose server the cluster does not know. */
    MemberSearch including(String pod) {
        if (!strangers.containsKey(pod)) {
            return this;
        }
        MemberSearch wider = new MemberSearch(servers, executor, pods, routes, answers);
        wider.asked.putAll(asked);
        wider.strangers.putAll(strangers);
        wider.borrowed.putAll(borrowed);
        wider.unlisted.putAll(unlisted);
        wider.snapshots = snapshots;
        wider.asked.put(pod, wider.strangers.remove(pod));
        wider.setAsideUnlisted();
        return wider;
    }

    /** Lets a pod count that a snapshot has recorded as a member, also if its server has lost its files. */
    void relyOn(Map<String, Set<NodeId>> recorded) {
        snapshots = recorded;
    }

    /** Sets aside the empty servers that were asked by name, and that the cluster does not know. */
    void setAsideUnknown() {
        if (leadsOn()) {
            sift(pods.stream().filter(p -> report(p.name()).filter(NodeReport::alone).isPresent()).toList());
        }
    }

    /** Returns whether a server that belongs to a cluster names one of these nodes. */
    boolean knowsAny(Set<NodeId> ids) {
        return leadsOn() && rows().stream().anyMatch(row -> ids.contains(row.id()));
    }

    void ask(List<PodFacts> some) {
        ask(some, false);
    }

    private void ask(List<PodFacts> some, boolean strangers) {
        askAll(some.stream().map(p -> new Question(p, Stream.concat(p.ip().stream(), p.reach().ips().stream()).distinct().toList(),
                Optional.empty(), strangers)).toList());
    }

    /**
     * Asks only the primary of the pod's server and the replicas that have not failed. Returns false if the pod's own answer does not say
     * where its data is.
     */
    boolean followShardOf(String pod) {
        Optional<NodeId> primary = report(pod).filter(r -> !r.alone() && !mayForward(asked.get(pod)))
                .flatMap(r -> r.row(r.own().primary().orElse(r.id())).filter(row -> !row.slots().isEmpty() || r.keys() == 0))
                .map(NodeRow::id);
        if (primary.isPresent()) {
            sought = row -> row.id().equals(primary.get()) || (row.primary().equals(primary) && !row.failing());
            told = Optional.empty();
            follow();
        }
        return primary.isPresent();
    }

    /** Asks what the answers name, until they name nothing new. */
    void follow() {
        while (true) {
            List<Question> questions = byAddress(false);
            if (questions.isEmpty() && !askKin() && !askLikely()) {
                questions = byAddress(true);
                if (questions.isEmpty()) {
                    askForOriginals();
                    dropBorrowedAnswers();
                    setAsideUnlisted();
                    return;
                }
            }
            askAll(questions);
            sift(questions.stream().map(Question::pod).toList());
        }
    }

    /** Returns whether a pod may only pass on the answer of another one: the server does not name it, and no maintenance has marked it. */
    private boolean mayForward(Asked one) {
        PodFacts pod = one.probe().pod();
        return pod.mark().isEmpty() && one.report().filter(r -> !r.alone() || !r.own().slots().isEmpty()).map(NodeReport::own)
                .filter(own -> !SharedNodeIds.names(own, pod))
                .filter(own -> !pod.reach().listening().server() || pods.stream().anyMatch(other -> SharedNodeIds.names(own, other)))
                .isPresent();
    }

    /** A node that has answered is not looked for. So its own pod is still unknown if no address has led there. */
    private void askForOriginals() {
        List<NodeRow> doubtful = asked.values().stream().filter(one -> mayForward(one) && !isConfirmed(one) || mayImpersonate(one))
                .map(one -> one.report().orElseThrow().own()).toList();
        if (doubtful.isEmpty()) {
            return;
        }
        Set<Reach.Controller> controllers = controllers();
        List<PodFacts> likely = pods.stream().filter(p -> isNew(p) && p.running() && !p.reach().ignored())
                .filter(p -> p.reach().listening().server() || p.reach().controller().filter(controllers::contains).isPresent()
                        || doubtful.stream().anyMatch(row -> SharedNodeIds.names(row, p))).toList();
        ask(likely, true);
        likely.stream().map(PodFacts::name)
                .filter(name -> report(name).filter(r -> doubtful.stream().anyMatch(row -> row.id().equals(r.id()))).isEmpty())
                .forEach(asked::remove);
        told = Optional.empty();
    }

    /** Returns whether others know the node, and nothing but the pod's own word places it in this pod. */
    private boolean mayImpersonate(Asked one) {
        PodFacts pod = one.probe().pod();
        return one.report().map(NodeReport::id).filter(id -> {
            Supplier<Stream<Asked>> witnesses = () -> asked.values().stream()
                    .filter(other -> other.report().filter(r -> !r.id().equals(id) && r.row(id).isPresent()).isPresent());
            return witnesses.get().findAny().isPresent() && witnesses.get().noneMatch(other -> UnlistedPods.areSiblings(pod,
                    other.probe().pod()) || SharedNodeIds.names(other.report().orElseThrow().row(id).orElseThrow(), pod));
        }).isPresent();
    }

    private void setAsideUnlisted() {
        unlisted.forEach((pod, one) -> asked.put(pod, one.answer()));
        unlisted.clear();
        UnlistedPods.among(probes(), snapshots).forEach((pod, why) -> unlisted.put(pod,
                new Unlisted(asked.remove(pod), new ServerException(ServerException.Kind.Refused, why))));
        told = Optional.empty();
    }

    /** Returns whether the cluster lists the pod, or another pod of its controller has another node. */
    private boolean isConfirmed(Asked one) {
        PodFacts pod = one.probe().pod();
        NodeId id = one.report().orElseThrow().id();
        return rows().stream().anyMatch(row -> row.id().equals(id) && SharedNodeIds.names(row, pod))
                || asked.values().stream().filter(other -> other.report().filter(r -> !r.id().equals(id)).isPresent())
                        .flatMap(other -> other.probe().pod().reach().controller().stream())
                        .anyMatch(controller -> pod.reach().controller().equals(Optional.of(controller)));
    }

    private void dropBorrowedAnswers() {
        Map<String, String> causes = new TreeMap<>(SharedNodeIds.among(probes()));
        // the server behind a proxy may run outside the namespace, which only the pod's owner can tell
        List<Asked> answered = asked.values().stream().filter(one -> one.report().isPresent()).toList();
        if (answered.stream().allMatch(one -> one.probe().pod().reach().ignored() && mayForward(one))) {
            answered.stream().map(Asked::probe).map(Probe::pod).forEach(pod -> causes.putIfAbsent(pod.name(),
                    "pod " + pod.name() + " has the annotation " + PodReader.IGNORE + ", and answers for a server at another address"));
        }
        causes.forEach((pod, why) -> {
            Asked one = asked.remove(pod);
            borrowed.put(pod, new Asked(Probe.silent(one.probe().pod(), why), one.endpoint(), one.chosen(),
                    Optional.of(new ServerException(ServerException.Kind.NotClusterMode, why + ", so it is no cluster node"))));
            told = Optional.empty();
        });
    }

    /**
     * Pods that should be members and that no server names: where all came back at new addresses, none knows where another is. Addresses
     * are given to other pods again, and names too: whoever answers counts when the others know it by its id, or are just meeting it.
     */
    void askMembers(List<PodFacts> some) {
        List<PodFacts> fresh = some.stream().filter(p -> p.running() && isNew(p)).toList();
        ask(fresh);
        sift(fresh);
    }

    /** Returns whether a server has named other nodes. */
    boolean leadsOn() {
        return asked.values().stream().anyMatch(a -> a.report().filter(r -> !r.alone()).isPresent());
    }

    /** Where all have other names than were recorded, one of them is found by its id, and nobody else's answer counts. */
    void askFor(Set<NodeId> ids) {
        List<PodFacts> servers = pods.stream().filter(p -> isNew(p) && p.running() && p.reach().listening().server()).toList();
        ask(servers, true);
        servers.stream().map(PodFacts::name).filter(name -> report(name).filter(r -> ids.contains(r.id())).isEmpty())
                .forEach(name -> strangers.put(name, asked.remove(name)));
    }

    /** Returns whether the pod was asked and nothing has answered, not even with an error. */
    boolean isSilent(PodFacts pod) {
        return asked.containsKey(pod.name()) && report(pod.name()).isEmpty()
                && error(pod.name()).filter(e -> e.kind() != ServerException.Kind.Unreachable).isEmpty();
    }

    /** Finds the cluster of a silent pod: one that lists it, or else the one that the other pods of its controller belong to. */
    void askAround(PodFacts silent) {
        Optional<Reach.Controller> controller = silent.reach().controller();
        around = controller;
        Predicate<PodFacts> sibling = p -> controller.isPresent() && p.reach().controller().equals(controller);
        Predicate<PodFacts> lists = p -> report(p.name())
                .filter(r -> r.rows().stream().anyMatch(row -> UnreachablePodMatcher.names(row, silent)))
                .isPresent();
        Predicate<PodFacts> member = p -> report(p.name()).filter(r -> !r.alone()).isPresent();
        Predicate<PodFacts> likely = p -> !p.reach().ignored() && !p.reach().ofMachine() && (p.reach().listening().server()
                || p.reach().controller().filter(c -> controller.filter(c::like).isPresent()).isPresent());
        if (askForOne(sibling, List.of(lists, member)) || askForOne(likely.and(sibling.negate()), List.of(lists))) {
            follow();
        }
    }

    /** Keeps the first answer that fits, and those of its cluster. Returns whether there is one. */
    private boolean askForOne(Predicate<PodFacts> whom, List<Predicate<PodFacts>> fitting) {
        List<PodFacts> some = pods.stream().filter(p -> isNew(p) && p.running() && whom.test(p)).toList();
        askAll(some.stream().map(p -> new Question(p, p.ip().stream().toList(), Optional.empty(), true)).toList());
        Optional<PodFacts> first = fitting.stream().flatMap(fits -> some.stream().filter(fits)).findFirst();
        // one that has not answered is asked again if the cluster names it, then at the port that the cluster names
        some.stream().map(PodFacts::name).filter(name -> report(name).isEmpty()).forEach(asked::remove);
        sift(some.stream().filter(p -> !first.equals(Optional.of(p))).toList());
        return first.isPresent();
    }

    /** What those that have answered tell of: nodes by id, and addresses that they are just meeting. */
    private record Known(Set<NodeId> ids, Set<String> met) {
        static Known of(List<NodeRow> rows) {
            return new Known(rows.stream().map(NodeRow::id).collect(Collectors.toSet()),
                    rows.stream().filter(NodeRow::handshake).map(r -> r.address().host()).collect(Collectors.toSet()));
        }

        boolean admits(Asked one) {
            return one.report().map(NodeReport::id).filter(ids::contains).isPresent() || met.stream().anyMatch(one.probe().pod()::at);
        }
    }

    /** Keeps the answers of those pods that a member knows, directly or through others. Returns whether there is one. */
    private boolean sift(List<PodFacts> some) {
        some.stream().map(PodFacts::name).filter(name -> report(name).isPresent()).forEach(name -> strangers.put(name, asked.remove(name)));
        told = Optional.empty();
        boolean any = false;
        while (!strangers.isEmpty()) {
            Known known = Known.of(rows());
            List<String> admitted = strangers.entrySet().stream().filter(e -> known.admits(e.getValue())).map(Map.Entry::getKey).toList();
            if (admitted.isEmpty()) {
                return any;
            }
            admitted.forEach(name -> asked.put(name, strangers.remove(name)));
            told = Optional.empty();
            any = true;
        }
        return any;
    }

    /** Asks the other pods of the members' controllers, and returns whether one is a member. */
    private boolean askKin() {
        Set<NodeId> missing = missing();
        List<PodFacts> kin = missing.isEmpty() ? List.of() : kin(missing);
        ask(kin);
        return sift(kin);
    }

    /** The same among pods that may be anybody's. Who of them does not answer is none of the cluster that we know of. */
    private boolean askLikely() {
        Set<Reach.Controller> controllers = controllers();
        // one that is dead is found nowhere, and one whose pod is where it should be has only not answered. Where all pods were restarted
        // together everybody is held for failed, and those that matter may be at new addresses
        boolean hidden = silent().values().stream().filter(r -> !r.handshake() && !r.addressUnknown())
                .filter(r -> !r.failing() || !r.slots().isEmpty() || r.role() == Role.REPLICA)
                .anyMatch(r -> at(r.address().host(), r.address().port()).filter(p -> isPlain(p, r, controllers)).isEmpty());
        List<PodFacts> likely = hidden ? likely(controllers) : List.of();
        ask(likely, true);
        likely.stream().map(PodFacts::name).filter(name -> report(name).isEmpty()).forEach(name -> strangers.put(name, asked.remove(name)));
        return sift(likely);
    }

    /** @param doubtful also pods of which only the address speaks, for nodes that were not found otherwise */
    private List<Question> byAddress(boolean doubtful) {
        Set<Reach.Controller> controllers = controllers();
        Set<NodeId> silent = doubtful ? silent().keySet() : Set.of();
        Map<String, Question> questions = new LinkedHashMap<>();
        // one that has not heard of a new address yet does not hide it from us
        for (NodeRow row : rows()) {
            if (!row.myself() && !row.addressUnknown()) {
                at(row.address().host(), row.address().port()).filter(p -> silent.contains(row.id()) || isPlain(p, row, controllers))
                        .filter(this::isNew).ifPresent(pod -> questions.putIfAbsent(pod.name(), question(pod, row)));
            }
        }
        return List.copyOf(questions.values());
    }

    private List<NodeRow> rows() {
        if (told.isEmpty()) {
            Set<NodeRow> seen = Collections.newSetFromMap(new IdentityHashMap<>());
            List<NodeRow> rows = new ArrayList<>();
            for (Asked one : asked.values()) {
                for (NodeRow row : one.report().map(NodeReport::rows).orElse(List.of())) {
                    if (sought.test(row) && seen.add(row)) {
                        rows.add(row);
                    }
                }
            }
            told = Optional.of(rows);
        }
        return told.get();
    }

    private Question question(PodFacts pod, NodeRow row) {
        return new Question(pod, List.of(row.address().host()), Optional.of(row), false);
    }

    /** Returns whether the pod has not been asked yet. */
    boolean isNew(PodFacts pod) {
        return !asked.containsKey(pod.name()) && !strangers.containsKey(pod.name()) && !borrowed.containsKey(pod.name())
                && !unlisted.containsKey(pod.name());
    }

    /** Several pods have one IP where they share their worker's, or one of them has ended. */
    private Optional<PodFacts> at(String host, int itsPort) {
        List<PodFacts> there = places.computeIfAbsent(host, h -> pods.stream().filter(p -> p.at(h)).sorted(Comparator.comparing((PodFacts p) -> !p.running())).toList());
        List<PodFacts> up = there.size() > 1 ? there.stream().filter(PodFacts::running).toList() : there;
        if (up.size() < 2) {
            return there.stream().findFirst();
        }
        return up.stream().filter(p -> p.reach().listening().port().filter(l -> l == itsPort).isPresent()).findFirst().or(() -> lastOf(up));
    }

    /** Of servers at one address, the only one of which nothing tells at which port it is. */
    private Optional<PodFacts> lastOf(List<PodFacts> there) {
        List<PodFacts> left = there.stream().filter(p -> p.reach().listening().server() && p.reach().listening().port().isEmpty())
                .filter(p -> report(p.name()).isEmpty()).toList();
        return left.size() == 1 ? Optional.of(left.get(0)) : Optional.empty();
    }

    private static boolean isPlain(PodFacts pod, NodeRow row, Set<Reach.Controller> controllers) {
        return !pod.reach().ofMachine() || pod.reach().listening().port().filter(p -> p == row.address().port()).isPresent()
                || pod.reach().controller().filter(controllers::contains).isPresent();
    }

    /** What the answers say of those that have not answered, by id. */
    private Map<NodeId, NodeRow> silent() {
        Set<NodeId> answered = asked.values().stream().flatMap(a -> a.report().stream()).map(NodeReport::id).collect(Collectors.toSet());
        Map<NodeId, NodeRow> rows = new TreeMap<>();
        rows().stream().filter(r -> !answered.contains(r.id())).forEach(r -> rows.merge(r.id(), r, (a, b) -> a.addressUnknown() ? b : a));
        return rows;
    }

    /** Nodes that are named, have not answered, and whose address is no pod's, or that of a pod in which another one answers or none. */
    private Set<NodeId> missing() {
        Set<Reach.Controller> controllers = controllers();
        return silent().values().stream().filter(r -> !r.handshake()).filter(r -> r.addressUnknown() || at(r.address().host(), r.address().port())
                        .filter(p -> isPlain(p, r, controllers)).filter(this::isNew).isEmpty())
                .map(NodeRow::id).collect(Collectors.toSet());
    }

    /** Of the pods that have answered as members. */
    private Set<Reach.Controller> controllers() {
        return pods.stream().filter(p -> report(p.name()).filter(r -> !r.alone()).isPresent()).flatMap(p -> p.reach().controller().stream()).collect(Collectors.toSet());
    }

    private List<PodFacts> kin(Set<NodeId> missing) {
        Set<Reach.Controller> controllers = controllers();
        Set<String> hostnames = silent().values().stream().filter(r -> missing.contains(r.id())).map(NodeRow::podByHostname).flatMap(Optional::stream).collect(Collectors.toSet());
        return pods.stream().filter(this::isNew)
                .filter(p -> hostnames.contains(p.name()) || p.reach().controller().filter(controllers::contains).isPresent()).toList();
    }

    /** At its worker's address a pod may be taken for another one. */
    private List<PodFacts> likely(Set<Reach.Controller> controllers) {
        Set<String> instances = pods.stream().filter(p -> report(p.name()).filter(r -> !r.alone()).isPresent())
                .flatMap(p -> p.reach().instance().stream()).collect(Collectors.toSet());
        return pods.stream().filter(p -> isNew(p) && p.running() && !p.reach().ofMachine())
                .filter(p -> p.reach().listening().server() || p.reach().instance().filter(instances::contains).isPresent()
                        || p.reach().controller().filter(c -> controllers.stream().anyMatch(c::like)).isPresent()).toList();
    }

    private void askAll(List<Question> questions) {
        List<CompletableFuture<Asked>> pending = questions.stream().map(this::send).toList();
        pending.stream().map(CompletableFuture::join).forEach(a -> asked.put(a.probe().pod().name(), a));
        told = Optional.empty();
    }

    /** A pod in maintenance that is being deleted gets little time, so that it delays no failover of another shard. */
    private CompletableFuture<Asked> send(Question q) {
        CompletableFuture<Asked> answer = CompletableFuture.supplyAsync(() -> answer(q), executor);
        if (!q.pod().terminating() || !q.pod().closed() || q.hosts().isEmpty()) {
            return answer;
        }
        PodConnection route = routes.of(q.pod());
        Endpoint place = q.first(route);
        return answer.orTimeout(STOPPING.toMillis(), TimeUnit.MILLISECONDS).exceptionally(late -> {
            if (!(late instanceof TimeoutException)) {
                throw new CompletionException(late);
            }
            ServerException silence = new ServerException(ServerException.Kind.Unreachable,
                    place + " does not answer, and its pod is being deleted");
            answers.noteSilence(place, silence);
            return new Asked(Probe.silent(q.pod(), silence.getMessage()), place, route.chosen(), Optional.of(silence));
        });
    }

    private Asked answer(Question q) {
        Asked first = answer(q, routes.of(q.pod()));
        if (first.error().filter(MemberSearch::isTurnedDown).isEmpty()) {
            return first;
        }
        return routes.alternatives(q.pod()).stream().map(route -> answer(q, route))
                .filter(other -> other.report().isPresent()
                        || other.error().filter(e -> e.kind() == ServerException.Kind.Loading).isPresent())
                .findFirst().orElse(first);
    }

    /** Other settings do not help against silence, and would cost another timeout. */
    private static boolean isTurnedDown(ServerException e) {
        return e.nothingListens() || e.turnedAway() || OF_SETTINGS.contains(e.kind());
    }

    private Asked answer(Question q, PodConnection route) {
        Endpoint first = q.first(route);
        if (q.hosts().isEmpty() || !q.pod().running()) {
            String why = q.pod().reach().standstill().map(words -> ": " + words).orElse("");
            return new Asked(Probe.silent(q.pod(), "its pod is not running" + why), first, route.chosen(), Optional.empty());
        }
        LoginStrategy logins = q.stranger() && q.pod().reach().ignored() ? route.logins().configuredOnly() : route.logins();
        Set<Endpoint> places = new LinkedHashSet<>();
        q.ports(route).forEach(p -> q.hosts().forEach(h -> places.add(route.to(h, p))));
        Optional<ServerException> error = Optional.empty();
        for (Endpoint place : places) {
            try {
                NodeReport report = logins.ask(q.pod(), place, login -> q.stranger() && AnonymousFirstQuery.hasLoginOf(place, login)
                        ? AnonymousFirstQuery.of(servers, answers, login) : answers.report(servers, login));
                if (place.equals(first) || q.named().filter(row -> !row.id().equals(report.id())).isEmpty()) {
                    return new Asked(Probe.answered(q.pod(), report), logins.used(q.pod(), place), route.chosen(), Optional.empty());
                }
            } catch (ServerException e) {
                error = error.or(() -> Optional.of(e));
                // Redis 7.0 may name its port for plain text to who speaks TLS
                if (e.kind() != ServerException.Kind.Unreachable && e.kind() != ServerException.Kind.TlsMismatch) {
                    break;
                }
            }
        }
        return new Asked(Probe.silent(q.pod(), error.map(ServerException::getMessage).orElse("another node answers in its place")),
                logins.used(q.pod(), first), route.chosen(), error);
    }

    /**
     * Returns the pods that this search rests on or lacks: those that were asked, the others of the members' controllers, and those at
     * which a node that has not answered may be. A failed node without slots is not looked for, since such entries can stay for ever.
     *
     * @param recorded the nodes whose pods are known by name; looking for a pod by its address costs a request
     */
    PodQuery leads(Set<NodeId> recorded) {
        List<NodeRow> absent = silent().values().stream().filter(r -> !r.handshake() && !(r.failed() && r.slots().isEmpty())).toList();
        List<String> addresses = absent.stream().filter(r -> !r.addressUnknown() && !recorded.contains(r.id()))
                .filter(r -> at(r.address().host(), r.address().port()).filter(PodFacts::running).isEmpty())
                .map(r -> r.address().host()).toList();
        return PodQuery.named(asked.keySet()).and(PodQuery.named(borrowed.keySet())).and(PodQuery.named(unlisted.keySet()))
                .and(PodQuery.ownedBy(unlisted.values().stream()
                        .flatMap(u -> u.answer().probe().pod().reach().controller().stream()).toList()))
                .and(PodQuery.ownedBy(controllers())).and(PodQuery.at(addresses))
                .and(PodQuery.ownedBy(around.stream().toList()))
                .and(PodQuery.named(absent.stream().flatMap(r -> r.podByHostname().stream()).toList()));
    }

    Optional<NodeReport> report(String pod) {
        return Optional.ofNullable(asked.get(pod)).flatMap(Asked::report);
    }

    Optional<ServerException> error(String pod) {
        return Optional.ofNullable(asked.getOrDefault(pod, borrowed.get(pod))).flatMap(Asked::error)
                .or(() -> Optional.ofNullable(unlisted.get(pod)).map(Unlisted::why));
    }

    /** Returns the settings with which the pod was asked. */
    Optional<ConnectionChoice> chosen(String pod) {
        return Optional.ofNullable(asked.get(pod)).map(Asked::chosen);
    }

    /** Redis answers nothing while it reads its data. */
    Copies copies() {
        return new Copies(asked.values().stream().filter(a -> a.report().filter(r -> r.replication().syncing()).isPresent())
                .collect(Collectors.toUnmodifiableMap(a -> a.probe().pod().name(), a -> a.report().orElseThrow().replication().syncReadBytes())),
                asked.values().stream().anyMatch(a -> a.report().filter(NodeReport::loading).isPresent() || a.error().filter(e -> e.kind() == ServerException.Kind.Loading).isPresent()));
    }

    /** Returns the answers of the servers that have the controller of a member, but know no other node and have no data. */
    List<Probe> emptySiblings() {
        Set<Reach.Controller> controllers = controllers();
        return strangers.values().stream()
                .filter(a -> a.report().filter(r -> r.alone() && r.keys() == 0 && r.own().slots().isEmpty()).isPresent())
                .map(Asked::probe).filter(probe -> probe.pod().reach().controller().filter(controllers::contains).isPresent()).toList();
    }

    List<Probe> probes() {
        return asked.values().stream().map(Asked::probe).toList();
    }

    /** Where each node that has a pod can be talked to. */
    Map<NodeId, Endpoint> endpoints(ClusterView view) {
        Map<NodeId, Endpoint> endpoints = new TreeMap<>();
        view.all().forEach(m -> endpointOf(m).ifPresent(e -> endpoints.put(m.id(), e)));
        return endpoints;
    }

    Optional<Endpoint> endpointOf(Member m) {
        return m.pod().map(p -> asked.get(p.name())).map(Asked::endpoint).filter(e -> !e.host().isEmpty());
    }
}
