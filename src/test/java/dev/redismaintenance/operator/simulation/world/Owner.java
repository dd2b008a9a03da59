package dev.redismaintenance.operator.simulation.world;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.memory.InMemoryCluster;
import java.util.List;

/** What the owner of a cluster does with {@code valkey-cli --cluster}, without a look at the operator. */
public record Owner(WatchedCluster cluster) {

    /** {@code add-node}: the empty server of this pod becomes a member without slots. It ends when all nodes know it. */
    public Activity addNode(String pod) {
        InMemoryCluster servers = cluster.servers;
        return Activity.once(() -> servers.personMeets(primaries().get(0), servers.ip(pod)))
                .then(Activity.pause(2));
    }

    /** {@code del-node}. It is refused for a node with slots. */
    public void delNode(String pod) {
        if (cluster.ownsSlots(pod)) {
            throw new IllegalArgumentException(pod + " is not empty");
        }
        cluster.disturb();
        cluster.servers.personDeletesNode(pod);
    }

    /** {@code CLUSTER REPLICATE}. */
    public void replicate(String pod, String primary) {
        cluster.disturb();
        cluster.servers.personReplicates(pod, primary);
    }

    /** {@code rebalance --cluster-use-empty-primaries}. Returns the empty primaries that have got slots. */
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
