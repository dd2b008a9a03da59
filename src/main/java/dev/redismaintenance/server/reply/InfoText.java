package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.Memory;
import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.cluster.node.ReplicaLink;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.node.Saves;
import dev.redismaintenance.cluster.node.Setting;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** What does an answer to {@code INFO} or {@code CLUSTER INFO} say? Lines of {@code name:value}, and headings after {@code #}. */
public final class InfoText {
    private static final Pattern NUMBER = Pattern.compile("\\d+");
    private static final int BYTES_PER_KB = 1024;

    private final Map<String, String> fields;

    private InfoText(Map<String, String> fields) {
        this.fields = fields;
    }

    public static InfoText parse(String text) {
        Map<String, String> fields = new HashMap<>();
        text.lines().map(String::strip).forEach(line -> {
            int colon = line.indexOf(':');
            if (colon > 0 && !line.startsWith("#")) {
                fields.put(line.substring(0, colon), line.substring(colon + 1));
            }
        });
        return new InfoText(fields);
    }

    public Optional<String> field(String name) {
        return Optional.ofNullable(fields.get(name));
    }

    /** Fails with {@link IllegalArgumentException} when the server did not say it. */
    String required(String name) {
        return field(name).orElseThrow(() -> new IllegalArgumentException("INFO lacks " + name));
    }

    /** Empty also when it is no whole number. */
    public Optional<Long> number(String name) {
        return field(name).filter(v -> v.matches("-?\\d+")).map(Long::valueOf);
    }

    public long requiredNumber(String name) {
        return number(name).orElseThrow(() -> new IllegalArgumentException("INFO lacks the number " + name));
    }

    boolean yes(String name) {
        return field(name).filter("1"::equals).isPresent();
    }

    /** {@code valkey} or {@code redis}; Valkey also gives a {@code redis_version}, the one it is compatible with. */
    public String flavour() {
        return field("valkey_version").isPresent() ? "valkey" : "redis";
    }

    public String version() {
        return field("valkey_version").orElseGet(() -> required("redis_version"));
    }

    /** Returns whether the section {@code commandstats} counts a call of the command. */
    public boolean hasRun(String command) {
        return field("cmdstat_" + command).map(InfoText::parts).filter(stats -> !"0".equals(stats.get("calls"))).isPresent();
    }

    /** The numbers of those that hold keys, ascending. */
    public List<Integer> databases() {
        return numbered("db");
    }

    /** In all databases. */
    public long keys() {
        return keyspace("keys");
    }

    private long keyspace(String part) {
        return databases().stream().mapToLong(n -> Long.parseLong(parts(required("db" + n)).getOrDefault(part, "0"))).sum();
    }

    /** Which share of the keys may be evicted: all, those that expire, or none. */
    private double evictable() {
        String policy = field("maxmemory_policy").orElse("");
        if (policy.startsWith("volatile-")) {
            return (double) keyspace("expires") / Math.max(1, keys());
        }
        return policy.startsWith("allkeys-") ? 1 : 0;
    }

    /** An empty server has less data than it reckons as overhead, and writes the difference without a sign: no data. */
    public Memory memory() {
        return new Memory(Math.max(0, Long.parseUnsignedLong(required("used_memory_dataset"))), requiredNumber("used_memory"),
                number("maxmemory").orElse(0L),
                evictable(), backlogToFill());
    }

    private long backlogToFill() {
        long filled = number("repl_backlog_histlen").orElse(0L);
        return yes("repl_backlog_active") ? Math.max(0, number("repl_backlog_size").orElse(0L) - filled) : 0;
    }

    /** @param settings of the same server; where one is not told, as it is by default */
    Persistence persistence(Map<String, String> settings) {
        boolean stopsWrites = !"no".equals(settings.get(Setting.STOP_WRITES)) && !"".equals(settings.get(Setting.SAVE));
        return Persistence.of(field("rdb_last_bgsave_status"), field("aof_last_write_status").filter(status -> yes("aof_enabled")),
                stopsWrites).with(saves());
    }

    private Saves saves() {
        Duration running = Duration.ofSeconds(Math.max(0, number("rdb_current_bgsave_time_sec").orElse(0L)));
        return new Saves(number("rdb_saves").orElse(0L), Optional.of(running).filter(time -> yes("rdb_bgsave_in_progress")));
    }

    /**
     * A replica's offset is {@code slave_repl_offset}, what it has applied: during an initial copy its own
     * {@code master_repl_offset} is of the stream it had before. Bytes of a copy are given only while it runs, and the whole
     * size is -1 or 0 while it is unknown (the primary streams without a file).
     */
    Replication replication() {
        Role role = required("role").equals("slave") ? Role.REPLICA : Role.PRIMARY;
        boolean replica = role == Role.REPLICA;
        return new Replication(role,
                !replica || field("master_link_status").filter("up"::equals).isPresent(),
                replica && yes("master_sync_in_progress"),
                requiredNumber(replica ? "slave_repl_offset" : "master_repl_offset"),
                Math.max(0, number("master_sync_read_bytes").orElse(0L)),
                Math.max(0, number("master_sync_total_bytes").orElse(0L)),
                field("instantaneous_output_repl_kbps").map(kbps -> (long) (Double.parseDouble(kbps) * BYTES_PER_KB)).orElse(0L),
                replicas(), replica ? field("master_host") : Optional.empty(),
                field("paused_reason").filter("failover_in_progress"::equals).isPresent(),
                // a replica keeps what has come of the stream, as a primary does, and begins anew with each copy
                !replica || number("repl_backlog_histlen").filter(bytes -> bytes == 0).isEmpty(),
                number("sync_full").orElse(0L), field("master_replid"));
    }

    private List<ReplicaLink> replicas() {
        return numbered("slave").stream().map(n -> replica(parts(required("slave" + n)))).toList();
    }

    /** Which numbers stand behind this word in names of fields, ascending. */
    private List<Integer> numbered(String word) {
        // hundreds of fields are gone through at each look
        return fields.keySet().stream().filter(name -> name.startsWith(word)).map(name -> name.substring(word.length()))
                .filter(rest -> NUMBER.matcher(rest).matches()).map(Integer::valueOf).sorted().toList();
    }

    private static ReplicaLink replica(Map<String, String> parts) {
        return new ReplicaLink(new Address(parts.getOrDefault("ip", ""), Integer.parseInt(parts.getOrDefault("port", "0"))),
                "online".equals(parts.get("state")));
    }

    /** Of {@code name=value,name=value}. */
    private static Map<String, String> parts(String value) {
        Map<String, String> parts = new HashMap<>();
        for (String part : value.split(",")) {
            int equals = part.indexOf('=');
            if (equals > 0) {
                parts.put(part.substring(0, equals), part.substring(equals + 1));
            }
        }
        return parts;
    }
}
