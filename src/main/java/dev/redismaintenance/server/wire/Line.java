package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.reply.ClusterNodesText;
import dev.redismaintenance.server.reply.Command;
import dev.redismaintenance.server.reply.Refusals;
import dev.redismaintenance.server.reply.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import redis.clients.jedis.Connection;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * One connection that is kept, for work of many calls. Words are bytes, since keys may be anything. Answers are what Jedis
 * makes of them: {@code byte[]}, {@code Long}, {@code List}, {@code null}, or a {@link JedisDataException} for an error reply.
 * Not for several threads.
 */
public final class Line implements AutoCloseable {
    private final ClusterNodesText nodesParser;
    private final Endpoint server;
    private final Transport transport;
    private final LimitedConnection connection;

    private Line(ClusterNodesText nodesParser, Endpoint server, Transport transport, LimitedConnection connection) {
        this.nodesParser = nodesParser;
        this.server = server;
        this.transport = transport;
        this.connection = connection;
    }

    interface Login {
        /** Returns the server with the password that it has accepted. */
        Endpoint on(Connection connection) throws ServerException;
    }

    static Line open(Transport transport, Login login, ClusterNodesText nodesParser) throws ServerException {
        try {
            LimitedConnection connection = new LimitedConnection(transport, LimitedConnection.Limits.WORK);
            return new Line(nodesParser, login.on(connection), transport, connection);
        } catch (JedisConnectionException e) {
            ServerException told = told(transport, e);
            transport.close();
            throw told;
        } catch (ServerException e) {
            transport.close();
            throw e;
        }
    }

    ClusterNodesText nodesParser() {
        return nodesParser;
    }

    public Endpoint server() {
        return server;
    }

    public static byte[] bytes(String word) {
        return word.getBytes(StandardCharsets.UTF_8);
    }

    public static byte[][] words(String... words) {
        return Arrays.stream(words).map(Line::bytes).toArray(byte[][]::new);
    }

    public Object ask(byte[]... words) throws ServerException {
        return askAll(Collections.singletonList(words)).get(0);
    }

    public Object ask(String... words) throws ServerException {
        return ask(words(words));
    }

    /** Sends all at once; one answer for each command, in their order. */
    public List<Object> askAll(List<byte[][]> commands) throws ServerException {
        send(commands);
        return receive(commands.size());
    }

    /** Sends and does not wait: for work on several lines at once, or ahead on one. Answers are received in the order of the questions. */
    public void send(List<byte[][]> commands) throws ServerException {
        try {
            for (byte[][] words : commands) {
                connection.sendCommand(() -> words[0], Arrays.copyOfRange(words, 1, words.length));
            }
            connection.push();
        } catch (JedisConnectionException e) {
            throw told(transport, e);
        }
    }

    /** The next answers, in the order of the commands that were sent. */
    public List<Object> receive(int count) throws ServerException {
        connection.renewLimit();
        try {
            List<Object> answers = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                answers.add(one());
            }
            return answers;
        } catch (JedisConnectionException e) {
            throw told(transport, e);
        }
    }

    private Object one() {
        try {
            return connection.getOne();
        } catch (JedisDataException error) {
            return error;
        }
    }

    /** Throws what the server refused, in words for a person. */
    public void requireOk(String what, Object answer) throws ServerException {
        if (answer instanceof JedisDataException error) {
            throw Refusals.of(server, Command.of(what), new Reply.Failure(String.valueOf(error.getMessage())));
        }
        if (!(answer instanceof byte[] text) || !"OK".equals(new String(text, StandardCharsets.UTF_8))) {
            throw new ServerException(Kind.Refused, server + " answered " + what + " with " + Reply.of(answer));
        }
    }

    private static ServerException told(Transport transport, JedisConnectionException e) {
        if (e instanceof LimitedConnection.Excess excess) {
            // the rest of the reply must not be read as the answer to a later command
            transport.abort();
            return excess.of(transport.server());
        }
        return transport.ended(e.getCause() instanceof IOException cause ? cause : new IOException(e.getMessage(), e), false);
    }

    @Override
    public void close() {
        transport.close();
    }
}
