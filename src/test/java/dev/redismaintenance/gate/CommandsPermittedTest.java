package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.CommandsPermitted;

import dev.redismaintenance.memory.Topology;
import org.junit.jupiter.api.Test;

/** May the account run what will be needed? */
class CommandsPermittedTest {
    private final Gate gate = new CommandsPermitted();

    @Test
    void an_account_that_may_do_everything_passes() {
        Says.passes(CommandsPermitted, Asking.of(Topology.of(3, 1, 0)).answerOf(gate), "may run all commands that the maintenance needs");
    }

    @Test
    void what_is_missing_is_named_with_the_node_and_the_way_out() {
        Says.refuses(CommandsPermitted, Asking.of(Topology.of(3, 1, 0)).denied("cache-3", "cluster|failover", "config|set").answerOf(gate),
                "lacks +cluster|failover +config|set on cache-3", "where the user is defined", "connection settings");
    }

    @Test
    void what_many_nodes_lack_is_said_once() {
        Asking asking = Asking.of(Topology.of(3, 1, 0));
        for (int i = 0; i < 6; i++) {
            asking = asking.denied("cache-" + i, "acl|dryrun");
        }

        Says.refuses(CommandsPermitted, asking.answerOf(gate),
                "slots move only with known permissions, and the Redis user lacks +acl|dryrun on cache-0, cache-1, cache-2 and 3 more.");
    }
}
