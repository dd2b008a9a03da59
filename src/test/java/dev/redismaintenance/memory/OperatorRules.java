package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.node.Setting;
import java.util.ArrayList;
import java.util.List;

/**
 * Fails a simulation if the operator's commands keep a replica from being promoted, or make a server exceed its memory.
 * The checks use the simulated servers' true state, and share no code with the operator.
 */
final class OperatorRules {
    /**
     * The factor by which a fork under heavy writes increases a server's memory, through copy-on-write and the
     * replication stream (measured, Valkey 9.1).
     */
    private static final double WITH_FORK = 1.74;

    private final List<String> broken = new ArrayList<>();

    List<String> broken() {
        return List.copyOf(broken);
    }

    void sets(MemoryNode node, String name, String value) {
        boolean ban = name.equals(Setting.REPLICA_NO_FAILOVER) && value.equals("yes");
        check(!ban, node.name + " was kept from promotion");
        boolean larger = name.equals(Setting.REPL_BACKLOG_SIZE)
                && Long.parseLong(value) > Long.parseLong(node.settings.get(name));
        check(!larger, "the backlog of " + node.name + " was enlarged");
    }

    void takesOver(MemoryNode node, MemoryNode primary) {
        check(
                holds(node.memoryLimit, primary.memoryLimit, primary.usedMemory),
                node.name + " took over more than its maxmemory");
        check(
                holds(node.containerLimit, primary.containerLimit, primary.usedMemory),
                node.name + " took over more than its container holds");
    }

    /**
     * Checks that the node has the memory for a full copy of the primary. If the node comes from another shard, the
     * primary also needs the memory to fork for that copy. Within a shard, the fork is not checked, because it would
     * happen without the operator too.
     */
    void copies(MemoryNode node, MemoryNode primary) {
        check(
                holds(node.containerLimit, primary.containerLimit, primary.usedMemory),
                node.name + " copied more than its container holds");
        if (node.shard != primary.shard) {
            forks(primary);
        }
    }

    void takesSlots(MemoryNode node, long bytes) {
        check(
                node.containerLimit == 0 || node.usedMemory + bytes <= node.containerLimit,
                node.name + " took more slots than it holds");
    }

    void forks(MemoryNode node) {
        check(
                node.containerLimit == 0 || node.usedMemory * WITH_FORK <= node.containerLimit,
                node.name + " had no room for its fork");
    }

    private static boolean holds(long limit, long limitOfPrimary, long bytes) {
        return limit == 0 || bytes <= limit || (limitOfPrimary > 0 && limit >= limitOfPrimary);
    }

    private void check(boolean holds, String otherwise) {
        if (!holds) {
            broken.add(otherwise);
        }
    }
}
