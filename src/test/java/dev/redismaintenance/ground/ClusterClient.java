package dev.redismaintenance.ground;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import redis.clients.jedis.CommandArguments;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.JedisClusterCRC16;
import redis.clients.jedis.util.SafeEncoder;

/** A client for one thread that follows redirections and tells which server has executed a command. */
public final class ClusterClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 1000;

    private final SlotMap slots;
    private final TrafficClient client;
    private String lastError = "";

    /** The reply to a command, and the server that sent it. Byte arrays in the reply are converted to strings. */
    public record Answer(Object value, HostAndPort server) {}

    public ClusterClient(List<HostAndPort> seeds, JedisClientConfig access) {
        JedisClientConfig impatient = DefaultJedisClientConfig.builder()
                .from(access)
                .connectionTimeoutMillis(TIMEOUT_MILLIS)
                .socketTimeoutMillis(TIMEOUT_MILLIS)
                .build();
        slots = new SlotMap(() -> seeds, impatient);
        client = new TrafficClient(slots, impatient, new LongAdder());
        slots.refresh();
    }

    /** Returns empty if the command was refused or not answered. */
    public Optional<Answer> call(Protocol.Command command, String key, String... arguments) {
        CommandArguments words = new CommandArguments(command).add(key).addObjects((Object[]) arguments);
        try {
            Object value = client.call(JedisClusterCRC16.getSlot(key), words);
            return Optional.of(new Answer(SafeEncoder.encodeObject(value), client.executedBy()));
        } catch (TrafficClient.Refused | TrafficClient.Unanswered e) {
            lastError = e.getMessage();
            return Optional.empty();
        }
    }

    /** Asks a server for the owners of the slots again. */
    public void refresh() {
        slots.refresh();
    }

    public String lastError() {
        return lastError;
    }

    @Override
    public void close() {
        client.close();
    }
}
