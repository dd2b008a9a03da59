package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.cluster.node.Setting;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** One server: what it is, what it holds, and what it has heard of the others. */
final class MemoryNode {
    /** The primary whose shard channel its one subscriber has. The channel ends when the node has another primary. */
    Optional<NodeId> subscriber = Optional.empty();
    static final int PORT = 6379;
    /** The slots that the ledger writes to, spread over all of them. */
    static final int SAMPLES = 32;

    private static final long NEVER = Long.MIN_VALUE / 2;

    final String name;
    Flavour flavour;
    final Map<NodeId, Claim> known = new TreeMap<>();
    final Map<NodeId, Long> heard = new HashMap<>();
    final Map<String, String> config = new TreeMap<>();
    final Map<String, String> settings = new TreeMap<>();
    final Map<Integer, Long> data = new HashMap<>();
    final Set<String> openSlots = new TreeSet<>();
    final Set<String> denied = new TreeSet<>();
    /** The code of its function libraries, by name. */
    final Map<String, String> libraries = new TreeMap<>();
    /** Those that were created at run time; a restart loses them. */
    final Set<String> users = new TreeSet<>();
    final Set<String> modules = new TreeSet<>();
    /** The users and modules that clients use. */
    final Set<String> inUse = new TreeSet<>();
    /** Those of the default user; without any, it needs none. */
    final Set<String> passwords = new TreeSet<>();
    /** Its link to a primary has not been up since it started. */
    boolean neverLinked;
    long connections;
    final List<dev.redismaintenance.cluster.slots.BigKey> bigKeys = new ArrayList<>();

    /** The files that it has left on other workers, by worker. */
    final Map<String, Disk> disks = new HashMap<>();
    /** It stands for a primary whose disk is lost, until a replica has its slots. */
    boolean lost;
    NodeId id;
    String ip;
    boolean up = true;
    boolean deaf;
    boolean linkCut;
    /** It hears of a handover from its old primary first, and goes on following that one. */
    boolean clings;
    boolean hadReplicas;
    long downSince;
    long electedAt = Integer.MIN_VALUE;
    long resetAt;
    /** When it had last to do with nobody. */
    long cutOffAt = NEVER;
    int restarts;
    int loading;
    int syncLeft;
    long lag;
    long offset;
    long pausedUntil;
    long currentEpoch;
    long usedMemory = 64 << 20;
    long memoryLimit;
    long containerLimit;
    /** The number of the shard that it was in at first; none for a spare. */
    int shard = -1;
    /** Nothing can be written there any more; {@link #persistence} is what it says of it. */
    boolean diskFull;
    Persistence persistence = Persistence.SOUND;
    final RdbFile file = new RdbFile();
    Optional<String> service = Optional.empty();

    private String told;
    private Role role = Role.PRIMARY;
    private Optional<NodeId> primary = Optional.empty();
    private SlotRanges slots = SlotRanges.NONE;
    private long epoch;
    private Claim claim;
    private long version;
    private long changedAt;
    private List<Integer> samples = List.of();
    private Optional<Map<NodeId, SlotRanges>> owners = Optional.empty();

    MemoryNode(String name, Flavour flavour, NodeId id, String ip) {
        this.name = name;
        this.flavour = flavour;
        this.id = id;
        this.ip = ip;
        this.told = ip;
        config.put(Setting.REPLICA_NO_FAILOVER, "no");
        config.put(Setting.ALLOW_REPLICA_MIGRATION, "yes");
        config.put(Setting.REPL_BACKLOG_SIZE, flavour.defaultBacklog());
        if (flavour == Flavour.VALKEY_9) {
            config.put(Setting.HANDOVER_BYTES, "0");
            config.put(Setting.PAST_MIGRATIONS, "1000");
        }
        config.put(Setting.MIN_REPLICAS_TO_WRITE, "0");
        config.put(Setting.NODE_TIMEOUT, "5000");
        config.put(Setting.ANNOUNCE_IP, "");
        config.put(Setting.RDB_COMPRESSION, "yes");
        config.put(Setting.DISKLESS_LOAD, "disabled");
        config.put(Setting.LOG_LEVEL, "notice");
        config.put(Setting.HZ, "10");
        config.put(Setting.MAXMEMORY_POLICY, "noeviction");
        config.put(Setting.SLOT_STATS, "no");
        config.put(Setting.DIR, "/data");
        config.put(Setting.SHUTDOWN_ON_SIGTERM, "save");
        settings.putAll(config);
        this.claim = claimed();
    }

    Role role() {
        return role;
    }

    Optional<NodeId> primary() {
        return primary;
    }

    SlotRanges slots() {
        return slots;
    }

    long epoch() {
        return epoch;
    }

    String told() {
        return settings.getOrDefault(Setting.ANNOUNCE_IP, "").isEmpty() ? told : settings.get(Setting.ANNOUNCE_IP);
    }

    Claim claim() {
        return claim;
    }

    long version() {
        return version;
    }

    long changedAt() {
        return changedAt;
    }

    /** Which of the ledger's slots it owns, in its own eyes. */
    List<Integer> samples() {
        return samples;
    }

    boolean voter() {
        return role == Role.PRIMARY && !slots.isEmpty();
    }

    boolean alone() {
        return known.isEmpty();
    }

    boolean replicaOf(NodeId other) {
        return role == Role.REPLICA && primary.filter(other::equals).isPresent();
    }

    /** Another role, at this tick: the others hear of it from then on. */
    void become(Role newRole, Optional<NodeId> newPrimary, SlotRanges newSlots, long newEpoch, long now) {
        if (newRole == Role.REPLICA) {
            // a replica takes the cluster for in order as soon as it looks so, and goes on so when it is promoted
            cutOffAt = NEVER;
        }
        role = newRole;
        primary = newPrimary;
        slots = newSlots;
        epoch = newEpoch;
        currentEpoch = Math.max(currentEpoch, newEpoch);
        List<Integer> mine = new ArrayList<>();
        for (int i = 0; i < SAMPLES && !slots.isEmpty(); i++) {
            int slot = i * (SlotRanges.ALL / SAMPLES);
            if (slots.intersects(SlotRanges.of(slot, slot))) {
                mine.add(slot);
            }
        }
        samples = mine;
        announce(now);
    }

    void tell(String newTold, long now) {
        told = newTold;
        announce(now);
    }

    /** Says anew what it is. */
    void announce(long now) {
        claim = claimed();
        version++;
        changedAt = now;
        owners = Optional.empty();
    }

    private Claim claimed() {
        boolean noFailover = "yes".equals(settings.get(Setting.REPLICA_NO_FAILOVER));
        return new Claim(id, ip, role, primary, slots, epoch, noFailover);
    }

    void hear(Claim other, long otherVersion) {
        known.put(other.id(), other);
        heard.put(other.id(), otherVersion);
        currentEpoch = Math.max(currentEpoch, other.epoch());
        owners = Optional.empty();
    }

    void forget(NodeId other) {
        known.remove(other);
        heard.remove(other);
        owners = Optional.empty();
    }

    void forgetAll() {
        known.clear();
        heard.clear();
        owners = Optional.empty();
    }

    /** Who owns what, in its eyes. */
    Map<NodeId, SlotRanges> owners() {
        if (owners.isEmpty()) {
            List<Claim> all = new ArrayList<>(known.values());
            all.add(claim);
            owners = Optional.of(Claim.owners(all));
        }
        return owners.get();
    }

    @Override
    public String toString() {
        return name;
    }

    NodeId primaryOrOwnId() {
        return primary().orElse(id);
    }

    int shardChannels() {
        return subscriber.filter(primaryOrOwnId()::equals).isPresent() ? 1 : 0;
    }
}
