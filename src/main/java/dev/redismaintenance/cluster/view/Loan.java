package dev.redismaintenance.cluster.view;

import dev.redismaintenance.cluster.NodeId;
import java.util.List;
import java.util.Optional;

/**
 * A spare that was asked to take over replica duty for the time of a maintenance.
 *
 * @param former the primary it replicated before; empty when it was an empty primary
 * @param libraries the names of the function libraries that it had as an empty primary
 * @param serves the primary that it is lent to, if the snapshot has the node in another shard or in none: the node was a lent spare itself
 * @param returning the operator sends it home. It is an empty primary for a moment then, and nobody else has detached it
 */
public record Loan(NodeId spare, Optional<NodeId> former, List<String> libraries, Optional<NodeId> serves, boolean returning) {

    public Loan {
        libraries = List.copyOf(libraries);
    }

    public Loan(NodeId spare, Optional<NodeId> former, List<String> libraries, Optional<NodeId> serves) {
        this(spare, former, libraries, serves, false);
    }

    public Loan(NodeId spare, Optional<NodeId> former, List<String> libraries) {
        this(spare, former, libraries, Optional.empty());
    }

    public Loan(NodeId spare, Optional<NodeId> former) {
        this(spare, former, List.of());
    }

    public Loan onReturn() {
        return new Loan(spare, former, libraries, serves, true);
    }
}
