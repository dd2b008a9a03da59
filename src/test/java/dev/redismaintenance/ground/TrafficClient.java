package dev.redismaintenance.ground;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisAskDataException;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.exceptions.JedisRedirectionException;

/** How does one thread of the traffic get a command to the node that owns the slot? One thread uses it. */
final class TrafficClient implements AutoCloseable {

    private static final int HOPS = 16;
    private static final Duration SOON_KNOWN = Duration.ofMillis(500);

    private final SlotMap slots;
    private final JedisClientConfig access;
    private final LongAdder redirects;
    private final Map<HostAndPort, Connection> connections = new HashMap<>();
    private Optional<HostAndPort> answered = Optional.empty();
    private Optional<HostAndPort> executed = Optional.empty();

    TrafficClient(SlotMap slots, JedisClientConfig access, LongAdder redirects) {
        this.slots = slots;
        this.access = access;
        this.redirects = redirects;
    }

    /** The command was refused, by the server or because nothing listens: it has not happened. */
    static final class Refused extends Exception {
        Refused(String message) {
            super(message);
        }
    }

    /** No answer came: nobody knows whether it has happened. */
    static final class Unanswered extends Exception {
        Unanswered(String message) {
            super(message);
        }
    }

    Object call(int slot, CommandArguments command) throws Refused, Unanswered {
        HostAndPort target = slots.owner(slot);
        boolean asking = false;
        for (int hop = 0; hop < HOPS; hop++) {
            Connection connection = connection(target);
            try {
                if (asking) {
                    connection.executeCommand(Protocol.Command.ASKING);
                }
                Object answer = connection.executeCommand(command);
                answered = asking ? Optional.empty() : Optional.of(target);
                executed = Optional.of(target);
                return answer;
            } catch (JedisMovedDataException moved) {
                target = redirected(moved, target);
                slots.moved(slot, target);
                asking = false;
            } catch (JedisAskDataException ask) {
                target = redirected(ask, target);
                asking = true;
            } catch (JedisDataException e) {
                if (!e.getMessage().startsWith("TRYAGAIN")) {
                    throw new Refused(e.getMessage() + " (" + target + ")");
                }
                redirects.increment();
                Waiting.pause(Duration.ofMillis(10));
            } catch (JedisException e) {
                connections.remove(target);
                connection.close();
                throw new Unanswered(text(e));
            }
        }
        throw new Refused("more than " + HOPS + " redirections");
    }

    /**
     * Was the server that gave the last answer replaced, without knowing it yet? Then it redirects soon. In a manual failover the old primary
     * holds back writes only, and answers reads until it hears of its successor (measured, docs/clients.md).
     */
    boolean wasOvertaken(CommandArguments read) {
        if (answered.isEmpty()) {
            return false;
        }
        long end = System.nanoTime() + SOON_KNOWN.toNanos();
        try {
            Connection connection = connection(answered.get());
            while (System.nanoTime() < end) {
                connection.executeCommand(read);
                Waiting.pause(Duration.ofMillis(1));
            }
            return false;
        } catch (JedisMovedDataException moved) {
            return true;
        } catch (Refused | JedisException e) {
            return false;
        }
    }

    /** Returns the server that has executed the last successful command. */
    HostAndPort executedBy() {
        return executed.orElseThrow();
    }

    @Override
    public void close() {
        connections.values().forEach(Connection::close);
        connections.clear();
    }

    private HostAndPort redirected(JedisRedirectionException redirection, HostAndPort from) {
        redirects.increment();
        HostAndPort to = redirection.getTargetNode();
        return to.getHost() == null || to.getHost().isEmpty() ? new HostAndPort(from.getHost(), to.getPort()) : to;
    }

    private Connection connection(HostAndPort target) throws Refused {
        Connection open = connections.get(target);
        if (open != null) {
            return open;
        }
        try {
            Connection fresh = new Connection(target, access);
            fresh.connect();
            connections.put(target, fresh);
            return fresh;
        } catch (JedisConnectionException e) {
            throw new Refused("cannot connect: " + text(e));
        } catch (JedisException e) {
            throw new Refused(text(e));
        }
    }

    private static String text(JedisException e) {
        Throwable cause = e;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }
}
