package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.InMemoryCluster;
import java.util.List;

/**
 * Simulates what the owner of a cluster does with {@code valkey-cli --cluster}. The owner pays no attention to the
 * operator.
 */
public record Owner(WatchedCluster cluster) {

    /**
     * Simulates {@code add-node}: the empty server of this pod becomes a member without slots. The activity ends when
     * all nodes know the new member.
     */
    public Activity addNode(String pod) {
        InMemoryCluster servers = cluster.servers;
        return Activity.once(() -> servers.personMeets(primaries().get(0), servers.ip(pod)))
                .then(Activity.pause(2));
    }

    /** Simulates {@code del-node}, which refuses to remove a node that owns slots. */
    public void delNode(String pod) {
        if (cluster.ownsSlots(pod)) {
            throw new IllegalArgumentException(pod + " is not empty");
        }
        cluster.disturb();
        cluster.servers.personDeletesNode(pod);
    }

    /** Simulates {@code CLUSTER REPLICATE} on the pod. */
    public void replicate(String pod, String primary) {
        cluster.disturb();
        cluster.servers.personReplicates(pod, primary);
    }

    /**
     * Simulates {@code rebalance --cluster-use-empty-primaries}, and returns the formerly empty primaries that have
     * received slots.
     */
    public List<String> rebalance() {
        InMemoryCluster servers = cluster.servers;
        List<String> givers = primaries();
        List<String> takers = cluster.pods().stream()
                .filter(pod -> servers.up(pod) && servers.isMember(pod))
                .filter(pod -> servers.role(pod) == Role.PRIMARY && !cluster.ownsSlots(pod))
                .toList();
        int shards = givers.size() + takers.size();
        for (String giver : givers) {
            int share = servers.slots(giver).count() / shards;
            for (String taker : takers) {
                cluster.disturb();
                servers.personReshards(
                        giver,
                        taker,
                        SlotRanges.of(servers.slots(giver).stream()
                                .limit(share)
                                .boxed()
                                .toList()));
            }
        }
        return takers;
    }

    private List<String> primaries() {
        return cluster.pods().stream()
                .filter(pod -> cluster.servers.up(pod) && cluster.ownsSlots(pod))
                .toList();
    }
}
