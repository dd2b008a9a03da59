package dev.redismaintenance.server;

import java.util.List;

/** Selects connections of a server. Those of its replicas and to its primary are never among them. */
public sealed interface ClientFilter {
    record All() implements ClientFilter {}

    /** The server has to format only these lines, which makes this filter cheap. */
    record Subscribers() implements ClientFilter {}

    /** Selects the connections whose last command is one that the server has rejected before, as it does with every redirection. */
    record RejectedCommand() implements ClientFilter {}

    record ById(List<Long> ids) implements ClientFilter {
        public ById {
            ids = List.copyOf(ids);
        }
    }
}
