package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A spare that was asked to take over replica duty for the time of a maintenance.
 *
 * @param former the primary it replicated before; empty when it was an empty primary
 * @param libraries the names of the function libraries that it had as an empty primary
 * @param serves the primary that it is lent to, if the snapshot has the node in another shard: the node was a lent spare itself
 */
public record Loan(NodeId spare, Optional<NodeId> former, List<String> libraries, Optional<NodeId> serves) {

    public Loan {
        libraries = List.copyOf(libraries);
    }

    public Loan(NodeId spare, Optional<NodeId> former, List<String> libraries) {
        this(spare, former, libraries, Optional.empty());
    }

    public Loan(NodeId spare, Optional<NodeId> former) {
        this(spare, former, List.of());
    }
}
