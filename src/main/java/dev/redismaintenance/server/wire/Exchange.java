package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.ClusterNodesText;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * What does a server answer to these commands? One connection: log in, send all at once, read all, close. Error replies are
 * answers here; only what kept the answers from coming is thrown. Jedis is told to send nothing of its own, so that an account
 * with no more than the commands themselves will do.
 *
 * <p>Keep an instance: it remembers the {@link PasswordVariantOrder} and parsed lines, also for the {@link Line}s that it opens.
 */
public final class Exchange {
    private final Duration connectTimeout;
    private final Duration readTimeout;
    private final IdleConnections idle;
    private final PasswordVariantOrder accepted = new PasswordVariantOrder();
    private final TlsContexts contexts = new TlsContexts();
    private final ClusterNodesText nodesParser = new ClusterNodesText();

    /** @param readTimeout bounds each read; the whole exchange, once connected, gets twice that */
    public Exchange(Duration connectTimeout, Duration readTimeout) {
        this(connectTimeout, readTimeout, Duration.ZERO);
    }

    /** @param keptFor how long the connection of a {@link #read} stays open for the next one */
    public Exchange(Duration connectTimeout, Duration readTimeout, Duration keptFor) {
        this.idle = new IdleConnections(keptFor);
        this.connectTimeout = connectTimeout;
        this.readTimeout = readTimeout;
    }

    /** Opens a connection that is kept for many commands. */
    public Line open(Endpoint server) throws ServerException {
        return open(server, readTimeout);
    }

    /** @param timeout bounds each wait for an answer */
    public Line open(Endpoint server, Duration timeout) throws ServerException {
        return Line.open(Transport.open(server, contexts, connectTimeout, timeout), connection -> logIn(server, connection), nodesParser);
    }

    public Duration connectTimeout() {
        return connectTimeout;
    }

    public Duration readTimeout() {
        return readTimeout;
    }

    public ClusterNodesText nodesParser() {
        return nodesParser;
    }

    /** One reply for each command, in their order. */
    public List<Reply> with(Endpoint server, List<Command> commands) throws ServerException {
        return with(server, commands, replies -> List.of());
    }

    /** Also sends, on the same connection, the commands that {@code then} makes of the first replies. Their replies follow. */
    public List<Reply> with(Endpoint server, List<Command> first, Function<List<Reply>, List<Command>> then) throws ServerException {
        try (Transport transport = Transport.open(server, contexts, connectTimeout, readTimeout)) {
            List<Reply> replies = talk(server, transport, Optional.empty(), first, then).replies();
            if (replies.stream().limit(1).anyMatch(Reply.Failure.class::isInstance)) {
                idle.closeAllLike(server);
            }
            return replies;
        } catch (ServerException e) {
            if (e.kind() == Kind.Unreachable) {
                idle.close(server);
            } else {
                idle.closeAllLike(server);
            }
            throw e;
        }
    }

    /** The same for commands that change nothing. They may use a connection that was kept, and are repeated if that has ended. */
    public List<Reply> read(Endpoint server, List<Command> first, Function<List<Reply>, List<Command>> then) throws ServerException {
        long refusals = idle.refusals();
        Optional<IdleConnections.Session> kept = idle.take(server);
        if (kept.isPresent()) {
            try {
                return read(server, kept.get().transport(), kept, refusals, first, then);
            } catch (ServerException e) {
                // a server that is silent on this connection would be silent on a new one too
                if (ServerException.causes(e).anyMatch(SocketTimeoutException.class::isInstance)) {
                    throw e;
                }
            }
        }
        return read(server, Transport.open(server, contexts, connectTimeout, readTimeout), Optional.empty(), refusals, first, then);
    }

    private List<Reply> read(Endpoint server, Transport transport, Optional<IdleConnections.Session> kept, long refusals,
            List<Command> first, Function<List<Reply>, List<Command>> then) throws ServerException {
        Optional<Talk> done = Optional.empty();
        try {
            done = Optional.of(talk(server, transport, kept, first, then));
            return done.get().replies();
        } finally {
            // a server that refuses the first command may not have accepted the login
            done.filter(talk -> !(talk.replies().get(0) instanceof Reply.Failure))
                    .ifPresentOrElse(talk -> idle.giveBack(server, talk.session(), refusals), transport::close);
        }
    }

    private record Talk(IdleConnections.Session session, List<Reply> replies) {
    }

    private Talk talk(Endpoint server, Transport transport, Optional<IdleConnections.Session> kept, List<Command> first,
            Function<List<Reply>, List<Command>> then) throws ServerException {
        List<Command> commands = new ArrayList<>(first);
        List<Reply> replies = new ArrayList<>();
        try (Deadline deadline = transport.deadline(readTimeout.multipliedBy(2))) {
            try {
                // not closed: it holds nothing but the socket, and its closing may fail after all answers are there
                IdleConnections.Session session = kept.orElseGet(() -> new IdleConnections.Session(transport,
                        new LimitedConnection(transport, LimitedConnection.Limits.QUESTIONS), System.nanoTime()));
                session.connection().renewLimit();
                if (kept.isEmpty()) {
                    logIn(server, session.connection());
                }
                ask(session.connection(), commands.stream().map(Command::words).toList(), replies);
                List<Command> second = then.apply(replies);
                commands.addAll(second);
                ask(session.connection(), second.stream().map(Command::words).toList(), replies);
                return new Talk(session, replies);
            } catch (LimitedConnection.Excess e) {
                throw e.of(server);
            } catch (JedisConnectionException e) {
                if (kept.isPresent() && ServerException.causes(e).noneMatch(SocketTimeoutException.class::isInstance)) {
                    throw new ServerException(Kind.Unreachable, server + " has closed a connection that was kept", e);
                }
                throw ended(server, transport, deadline.passed(), commands, replies, e);
            }
        }
    }

    private static ServerException ended(Endpoint server, Transport transport, boolean late, List<Command> commands, List<Reply> replies,
            JedisConnectionException why) {
        int last = replies.size() - 1;
        if (last >= 0 && replies.get(last) instanceof Reply.Failure parting) {
            // a server that turns a client away says why, once, and closes
            return Refusals.of(server, commands.get(last), parting);
        }
        if (String.valueOf(why.getMessage()).startsWith("Unknown reply")) {
            return new ServerException(Kind.NotRedis, server + " does not speak the Redis protocol: name the pod of a server, or its port "
                    + "in the connection settings", why);
        }
        return transport.ended(why.getCause() instanceof IOException cause ? cause : new IOException(why.getMessage(), why), late);
    }

    /**
     * Waits for the answer: sent together, the commands would run as the default user when the login fails.
     *
     * @return the server with the password that it took
     */
    private Endpoint logIn(Endpoint server, Connection connection) throws ServerException {
        ConnectionSettings settings = server.settings();
        if (settings.user().isEmpty() && settings.password().isEmpty()) {
            return server;
        }
        Optional<String> objection = settings.recipient().flatMap(pod -> pod.objection(server.host()));
        if (objection.isPresent()) {
            throw new ServerException(Kind.Unreachable, server + " is not sent the password, because " + objection.get());
        }
        List<String> passwords = settings.password().isEmpty() ? List.of("") : accepted.inOrder(server);
        Optional<Reply.Failure> refusal = Optional.empty();
        for (String password : passwords) {
            Optional<Reply.Failure> failure = authenticate(connection, settings.user(), password);
            if (failure.isEmpty()) {
                accepted.remember(server, password);
                return new Endpoint(server.host(), server.port(), settings.with(password));
            }
            refusal = refusal.or(() -> failure);
        }
        throw Refusals.ofAuthentication(server, refusal.orElseThrow());
    }

    private static Optional<Reply.Failure> authenticate(Connection connection, Optional<String> user, String password) {
        List<String> words = new ArrayList<>(List.of("AUTH"));
        user.ifPresent(words::add);
        words.add(password);
        List<Reply> replies = new ArrayList<>();
        ask(connection, List.of(words), replies);
        return replies.get(0) instanceof Reply.Failure failure ? Optional.of(failure) : Optional.empty();
    }

    /** Adds the replies as they come, so that those before the end of a connection are there. */
    private static void ask(Connection connection, List<List<String>> commands, List<Reply> replies) {
        for (List<String> words : commands) {
            byte[] name = words.get(0).getBytes(StandardCharsets.UTF_8);
            connection.sendCommand(() -> name, words.subList(1, words.size()).toArray(String[]::new));
        }
        for (int i = 0; i < commands.size(); i++) {
            try {
                replies.add(Reply.of(connection.getOne()));
            } catch (JedisDataException error) {
                replies.add(Reply.of(error));
            }
        }
    }
}
