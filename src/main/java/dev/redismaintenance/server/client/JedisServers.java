package dev.redismaintenance.server.client;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.keybykey.UnownedSlotKeys;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.NeededCommand;
import dev.redismaintenance.server.reply.ServerProfileCommands;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import dev.redismaintenance.server.reply.ReportQuestions;
import dev.redismaintenance.server.reply.SlotJobsText;
import dev.redismaintenance.server.reply.TopologyDigest;
import dev.redismaintenance.server.reply.WayAnswers;
import dev.redismaintenance.server.slots.Databases;
import dev.redismaintenance.server.wire.Exchange;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** {@link Servers} over the network: each command that changes something has a new connection. Safe for any number of threads. */
public final class JedisServers implements Servers {
    private static final Command WHO_AM_I = Command.of("ACL", "WHOAMI");
    private static final Command NODES = Command.of("CLUSTER", "NODES");
    private static final Command CANCEL_IN_VALKEY = Command.of("CLUSTER", "CANCELSLOTMIGRATIONS");


    private final Exchange exchange;

    /** Two seconds to connect, three for an answer. */
    public JedisServers() {
        this(Duration.ofSeconds(2), Duration.ofSeconds(3));
    }

    /**
     * @param connectTimeout to connect, again for the TLS handshake, and again to find out the language of a server that failed both
     * @param readTimeout    for each wait for an answer; all answers of an exchange together get twice that
     */
    public JedisServers(Duration connectTimeout, Duration readTimeout) {
        this(new Exchange(connectTimeout, readTimeout));
    }

    private JedisServers(Exchange exchange) {
        this.exchange = exchange;
    }

    /** Returns one whose observations share their connections while they follow each other within two seconds. */
    public static JedisServers keepingConnections() {
        return new JedisServers(new Exchange(Duration.ofSeconds(2), Duration.ofSeconds(3), Duration.ofSeconds(2)));
    }

    @Override
    public NodeReport report(Endpoint server) throws ServerException {
        List<Reply> replies = exchange.read(server, ServerProfileCommands.first(server.settings().user().orElse("default")),
                first -> new ServerProfileCommands(first).second());
        if (ReportQuestions.ofSentinel(replies)) {
            throw new ServerException(Kind.Sentinel, server + " is a sentinel, which has no data to move: name the pod of a server in "
                    + "cluster mode. Servers that a sentinel manages are not in that mode: fail them over with SENTINEL FAILOVER");
        }
        List<Reply> required = replies.subList(0, ReportQuestions.REQUIRED);
        List<String> notPermitted = required.stream().filter(Reply.Failure.class::isInstance).map(Reply.Failure.class::cast)
                .filter(f -> f.is("NOPERM")).flatMap(f -> Refusals.deniedCommand(f.text()).stream()).toList();
        if (!notPermitted.isEmpty()) {
            throw Refusals.notPermitted(server, notPermitted);
        }
        for (int i = 0; i < required.size(); i++) {
            if (required.get(i) instanceof Reply.Failure failure) {
                ServerException refusal = Refusals.of(server, ReportQuestions.COMMANDS.get(i), failure);
                throw refusal.kind() == Kind.Loading
                        ? new ServerException(Kind.Loading, refusal.getMessage() + ReportQuestions.loadingProgress(replies))
                        : refusal;
            }
        }
        try {
            return ReportQuestions.report(replies, exchange.nodesParser()).with(new ServerProfileCommands(replies).profile());
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(server, e);
        }
    }

    @Override
    public String glance(Endpoint server) throws ServerException {
        List<Reply> replies = exchange.with(server, TopologyDigest.COMMANDS);
        for (int i = 0; i < replies.size(); i++) {
            if (replies.get(i) instanceof Reply.Failure failure) {
                throw Refusals.of(server, TopologyDigest.COMMANDS.get(i), failure);
            }
        }
        return TopologyDigest.of(replies);
    }

    @Override
    public Denied denied(Endpoint server) throws ServerException {
        Set<String> always = new LinkedHashSet<>();
        Set<String> slots = new LinkedHashSet<>();
        NeededCommand[] needed = NeededCommand.values();
        List<Command> dryRuns = NeededCommand.dryRuns(whoAmI(server));
        List<Reply> replies = exchange.read(server, dryRuns.subList(0, 1),
                first -> mayNotAsk(first.get(0)) ? List.of(WayAnswers.OF_VALKEY, WayAnswers.OF_REDIS) : dryRuns.subList(1, dryRuns.size()));
        if (mayNotAsk(replies.get(0))) {
            // the commands that only read show their permission by running, and no failover is safe without them
            return new Denied(replies.stream().skip(1).flatMap(JedisServers::refusedCommand).toList(),
                    List.of(NeededCommand.ACL_DRYRUN.right()));
        }
        for (int i = 0; i < needed.length; i++) {
            if (needed[i] == NeededCommand.ACL_WHOAMI) {
                continue;
            }
            Set<String> denied = needed[i].always() ? always : slots;
            Reply reply = replies.get(i);
            if (reply instanceof Reply.Failure failure) {
                if (failure.text().matches("ERR Command '.*' not found")) {
                    // renamed, or not in this version
                    if (!needed[i].mayBeAbsent()) {
                        denied.add(needed[i].right());
                    }
                } else {
                    throw Refusals.of(server, dryRuns.get(i), failure);
                }
            } else if (reply instanceof Reply.Text text && text.text().matches(".*no permissions to access the '.*' key")) {
                denied.add(Denied.ALL_KEYS);
            } else if (reply instanceof Reply.Text text && text.text().contains("no permissions to access database")) {
                denied.add(Denied.ALL_DATABASES);
            } else if (!reply.equals(new Reply.Text("OK"))) {
                denied.add(needed[i].right());
            }
        }
        return new Denied(List.copyOf(always), List.copyOf(slots));
    }

    private static boolean mayNotAsk(Reply dryRun) {
        return dryRun instanceof Reply.Failure failure && (failure.is("NOPERM") || failure.unknownCommand());
    }

    private static Stream<String> refusedCommand(Reply reply) {
        return reply instanceof Reply.Failure failure ? Refusals.deniedCommand(failure.text()).stream() : Stream.empty();
    }

    /** The name that the settings give, where the server will not tell: the connection has no other. */
    private String whoAmI(Endpoint server) throws ServerException {
        Reply reply = exchange.read(server, List.of(WHO_AM_I), first -> List.of()).get(0);
        if (reply instanceof Reply.Text name) {
            return name.text();
        }
        if (reply instanceof Reply.Failure failure && !failure.is("NOPERM") && !failure.unknownCommand()) {
            throw Refusals.of(server, WHO_AM_I, failure);
        }
        return server.settings().user().orElse("default");
    }

    @Override
    public UserAndModuleUsage usage(Endpoint server, UserAndModuleUsage asked) throws ServerException {
        try (Line line = exchange.open(server)) {
            return UserAndModuleReader.read(line, asked);
        }
    }

    @Override
    public List<ClientConnection> clients(Endpoint server, ClientFilter filter) throws ServerException {
        try (Line line = exchange.open(server)) {
            return ClientCommands.list(line, filter);
        }
    }

    @Override
    public long closeClients(Endpoint server, List<Long> ids) throws ServerException {
        try (Line line = exchange.open(server)) {
            return ClientCommands.close(line, ids);
        }
    }

    @Override
    public void copyLibrary(Endpoint from, Endpoint to, String name) throws ServerException {
        try (Line source = exchange.open(from); Line target = exchange.open(to)) {
            LibraryCopy.copy(source, target, name);
        }
    }

    @Override
    public void failover(Endpoint replica) throws ServerException {
        order(replica, Command.of("CLUSTER", "FAILOVER"));
    }

    @Override
    public void replicate(Endpoint node, NodeId primary) throws ServerException {
        Refusals.requireOk(node, ReplicaAttachment.replicate(primary), ReplicaAttachment.attach(exchange, node, rows(node), primary));
    }

    /**
     * Looks first: a soft reset of a primary that owns slots and has no keys is not refused by any server, and would leave its
     * slots uncovered.
     */
    @Override
    public void letGo(Endpoint replica) throws ServerException {
        NodeRow own = ownRow(replica);
        if (own.role() == Role.PRIMARY) {
            if (own.slots().isEmpty()) {
                return;
            }
            throw new ServerException(Kind.Refused, replica + " is a primary that owns slots, not a replica to let go");
        }
        Reply reply = exchange.with(replica, List.of(ReplicaAttachment.RELEASE)).get(0);
        // the answer of servers that know only CLUSTER REPLICATE <id>
        if (reply instanceof Reply.Failure failure && failure.text().startsWith("ERR wrong number of arguments")) {
            order(replica, ReplicaAttachment.RESET);
        } else {
            Refusals.requireOk(replica, ReplicaAttachment.RELEASE, reply);
        }
    }

    @Override
    public void meet(Endpoint via, String host, int port, int busPort) throws ServerException {
        order(via, ReplicaAttachment.meet(host, port, busPort));
    }

    @Override
    public void forget(Endpoint server, NodeId dead) throws ServerException {
        Command command = Command.of("CLUSTER", "FORGET", dead.value());
        Reply reply = exchange.with(server, List.of(command)).get(0);
        // all but Redis 7.0 tell each other to forget: another was quicker
        if (!(reply instanceof Reply.Failure failure && failure.text().startsWith(Refusals.UNKNOWN_NODE))) {
            Refusals.requireOk(server, command, reply);
        }
    }

    @Override
    public long keysInSlot(Endpoint server, int slot) throws ServerException {
        try (Line line = exchange.open(server)) {
            return Databases.of(line).count(SlotRanges.of(slot, slot)).getOrDefault(slot, 0L);
        }
    }

    @Override
    public long keysInUnownedSlot(Endpoint server, int slot) throws ServerException {
        try (Line line = exchange.open(server)) {
            return UnownedSlotKeys.at(line).count(SlotRanges.of(slot, slot)).getOrDefault(slot, 0L);
        }
    }

    @Override
    public void own(Endpoint server, NodeId self, NodeId other, int slot) throws ServerException {
        // only a slot that was IMPORTING gives the server a new epoch (servers' code); without one, who takes the other for its owner goes on doing so
        order(server, Command.of("CLUSTER", "SETSLOT", String.valueOf(slot), "IMPORTING", other.value()));
        order(server, Command.of("CLUSTER", "SETSLOT", String.valueOf(slot), "NODE", self.value()));
    }

    @Override
    public void set(Endpoint node, String name, String value) throws ServerException {
        order(node, Command.of("CONFIG", "SET", name, value));
    }

    /** Asks both kinds: each answers the other's command with an error. */
    @Override
    public void cancelJobs(Endpoint server) throws ServerException {
        List<Reply> told = exchange.with(server, List.of(WayAnswers.OF_VALKEY, WayAnswers.OF_REDIS));
        try {
            if (!(told.get(0) instanceof Reply.Failure unknown && unknown.unknownCommand())) {
                cancelInValkey(server, told.get(0));
            } else if (!(told.get(1) instanceof Reply.Failure failure)) {
                cancelInRedis(server, told.get(1));
            } else if (!failure.unknownCommand()) {
                throw Refusals.of(server, WayAnswers.OF_REDIS, failure);
            }
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(server, e);
        }
    }

    private void cancelInValkey(Endpoint server, Reply jobs) throws ServerException {
        boolean told = !(jobs instanceof Reply.Failure);
        if (told && !SlotJobsText.noneCopiedYet(SlotJobsText.ofValkey(jobs).stream().filter(SlotJob::export).toList())) {
            return;
        }
        Reply reply = exchange.with(server, List.of(CANCEL_IN_VALKEY)).get(0);
        if (!(reply instanceof Reply.Failure none && none.text().startsWith(SlotJobsText.NO_JOBS))) {
            Refusals.requireOk(server, CANCEL_IN_VALKEY, reply);
        }
    }

    /** Each by its id: one that begins meanwhile is somebody else's. */
    private void cancelInRedis(Endpoint server, Reply tasks) throws ServerException {
        for (SlotJob task : SlotJobsText.ofRedis(tasks)) {
            if (!task.export() && task.active()
                    && (!SlotJobsText.handingOver(task.state()) || rows(server).stream().anyMatch(row -> row.isLostSourceOf(task)))) {
                Command cancel = Command.of("CLUSTER", "MIGRATION", "CANCEL", "ID", task.id());
                if (exchange.with(server, List.of(cancel)).get(0) instanceof Reply.Failure failure) {
                    throw Refusals.of(server, cancel, failure);
                }
            }
        }
    }

    private NodeRow ownRow(Endpoint server) throws ServerException {
        return rows(server).stream().filter(NodeRow::myself).findFirst().orElseThrow(
                () -> ServerException.unreadable(server, new IllegalArgumentException("CLUSTER NODES has no line of the server itself")));
    }

    @Override
    public List<NodeRow> rows(Endpoint server) throws ServerException {
        Reply reply = exchange.with(server, List.of(NODES)).get(0);
        if (reply instanceof Reply.Failure failure) {
            throw Refusals.of(server, NODES, failure);
        }
        try {
            return exchange.nodesParser().parse(reply instanceof Reply.Text text ? text.text() : "");
        } catch (IllegalArgumentException e) {
            throw ServerException.unreadable(server, e);
        }
    }

    private void order(Endpoint server, Command command) throws ServerException {
        Refusals.requireOk(server, command, exchange.with(server, List.of(command)).get(0));
    }
}
