package dev.redismaintenance.server.wire;

import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import redis.clients.jedis.ClientSetInfoConfig;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.PushConsumerChain;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.util.RedisInputStream;

/**
 * A Jedis connection that reads RESP2 replies within {@link Limits}. The parser of Jedis allocates any length that a reply announces, and
 * follows nested arrays to any depth. So a few bytes from one pod could end the operator for all namespaces.
 */
final class LimitedConnection extends Connection {
    // the servers' default is RESP2; naming it would make Jedis send HELLO
    private static final JedisClientConfig NOTHING_OF_ITS_OWN = DefaultJedisClientConfig.builder()
            .serverDefaultProtocol()
            .clientSetInfoConfig(ClientSetInfoConfig.DISABLED)
            .build();

    private static final int DEEPEST = 16;
    private static final int LONGEST_LINE = 64 << 10;
    /** About what the heap needs for an item beside its bytes. */
    private static final int ITEM_BYTES = 32;

    private final Limits limits;
    private byte[] line = new byte[64];
    private long left;

    /**
     * @param total the bytes of all replies between two calls of {@link #renewLimit}
     * @param text the bytes of a reply that is a single string
     */
    record Limits(long total, long text) {
        /**
         * For the questions that any pod gets. A text such as {@code CLUSTER NODES} takes many times its size once it is parsed, and has
         * less than 0.5 MiB for 1,000 nodes.
         */
        static final Limits QUESTIONS = new Limits(heap() / 16, 2 << 20);
        /** For work on the members of a cluster, which lists keys and clients. */
        static final Limits WORK = new Limits(heap() / 4, heap() / 4);

        /** No array is longer than an int, however large the heap is. */
        private static long heap() {
            return Math.min(Runtime.getRuntime().maxMemory(), 4L << 30);
        }
    }

    /** The rest of the reply is unread, so the connection is of no further use. */
    static final class Excess extends JedisConnectionException {
        private static final long serialVersionUID = 1L;

        private Excess(String limit) {
            super(limit);
        }

        ServerException of(Endpoint server) {
            return new ServerException(
                    ServerException.Kind.Refused,
                    server + " sent too large a reply: the operator reads at most " + getMessage(),
                    this);
        }
    }

    LimitedConnection(Transport transport, Limits limits) {
        super(transport::socket, NOTHING_OF_ITS_OWN);
        this.limits = limits;
        this.left = limits.total();
    }

    /** Call it when the replies so far have been handed on. */
    void renewLimit() {
        left = limits.total();
    }

    /** Sends what was written. Jedis does so only when it reads. */
    void push() {
        flush();
    }

    @Override
    protected Object protocolRead(RedisInputStream in, PushConsumerChain pushes) {
        Object reply = item(in, 0);
        if (reply instanceof JedisDataException error) {
            throw error;
        }
        return reply;
    }

    private Object item(RedisInputStream in, int depth) {
        byte type = in.readByte();
        return switch (type) {
            case '+' -> line(in);
            case '-' -> error(in);
            case ':' -> in.readLongCrLf();
            case '$' -> string(in, depth);
            case '*' -> array(in, depth);
            default -> throw unknown(String.valueOf((char) type));
        };
    }

    private JedisDataException error(RedisInputStream in) {
        // an exception has a stack trace
        spend(1 << 10);
        return new JedisDataException(new String(line(in), StandardCharsets.UTF_8));
    }

    private byte[] string(RedisInputStream in, int depth) {
        long length = length(in);
        if (length == -1) {
            return null;
        }
        spend(length);
        if (depth == 0 && length > limits.text()) {
            throw new Excess(Bytes.text(limits.text()) + " of text");
        }
        byte[] bytes = new byte[(int) length];
        for (int filled = 0; filled < bytes.length; ) {
            // at the end of the stream, this throws
            filled += in.read(bytes, filled, bytes.length - filled);
        }
        in.readByte();
        in.readByte();
        return bytes;
    }

    private List<Object> array(RedisInputStream in, int depth) {
        long length = length(in);
        if (length == -1) {
            return null;
        }
        if (depth == DEEPEST) {
            throw new Excess(DEEPEST + " levels of arrays");
        }
        spend(Math.min(length, Integer.MAX_VALUE) * ITEM_BYTES);
        List<Object> items = new ArrayList<>((int) length);
        for (int i = 0; i < length; i++) {
            items.add(item(in, depth + 1));
        }
        return items;
    }

    private static long length(RedisInputStream in) {
        long length = in.readLongCrLf();
        if (length < -1) {
            throw unknown("the length " + length);
        }
        return length;
    }

    private byte[] line(RedisInputStream in) {
        int length = 0;
        for (byte next = in.readByte(); next != '\r'; next = in.readByte()) {
            if (length == LONGEST_LINE) {
                throw new Excess(Bytes.text(LONGEST_LINE) + " in a status or an error");
            }
            if (length == line.length) {
                line = Arrays.copyOf(line, 2 * length);
            }
            line[length++] = next;
        }
        in.readByte();
        spend(length);
        return Arrays.copyOf(line, length);
    }

    private void spend(long bytes) {
        if (bytes > left) {
            throw new Excess(Bytes.text(limits.total())
                    + " at a time. If the reply is genuine, raise the operator's memory limit");
        }
        left -= bytes;
    }

    /** The words are those of Jedis, by which {@link Exchange} recognizes another protocol. */
    private static JedisConnectionException unknown(String what) {
        return new JedisConnectionException("Unknown reply: " + what);
    }
}
