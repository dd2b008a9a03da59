package dev.redismaintenance.gate;

/** The public names of the gates, as in {@code status.gates}; each with the question it answers, and what to do if it refuses. */
public enum GateName {
    ClusterHealthy(
            "Is the cluster healthy: state ok, every slot owned by one primary, no slot left open by a migration, and do all nodes "
                    + "agree?",
            "Repair what the message names: bring back a primary, assign slots, free disk space, or let redis-cli --cluster fix close "
                    + "open slots. All nodes of the cluster must be pods of this namespace."),
    QuorumSafe(
            "Does a majority of the voting primaries stay reachable if all workers that are released for maintenance go down?",
            "End the other maintenance first. If several primaries run on this worker, use nodeName, which takes them out one after "
                    + "another."),
    RedundancyKept(
            "Does every affected shard keep an in-sync copy on another worker, and as many replicas as min-replicas-to-write demands?",
            "Add a replica on another worker, or wait until one is in sync. If all copies are on one worker, use nodeName. "
                    + "If you lower min-replicas-to-write for a maintenance, set it back afterwards."),
    CapacityAvailable(
            "Does every node that will take a shard, a copy or slots have enough memory for them, below maxmemory and below the limit of "
                    + "its container, and every node that will send them?",
            "Raise maxmemory or the memory limit, add a primary or a replica, or delete data."),
    CommandsPermitted(
            "May the Redis user run the commands of the steps of this maintenance, on every node?",
            "Grant the commands that the message names where the user is defined, or name another user for the connection."),
    NoOtherOperation(
            "Is no other maintenance active in this cluster, no one else moving slots or failing over, and no owner updating the pods?",
            "Wait until the other operation has finished. To pause an update of the pods, set a partition in their StatefulSet.");

    private final String question;
    private final String fix;

    GateName(String question, String fix) {
        this.question = question;
        this.fix = fix;
    }

    public String question() {
        return question;
    }

    /** What to do if it refuses. */
    public String fix() {
        return fix;
    }
}
