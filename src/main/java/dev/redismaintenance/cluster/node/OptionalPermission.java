package dev.redismaintenance.cluster.node;

import java.util.List;

/**
 * Lists the ACL permissions that the operator's Redis user can do without. Each missing permission turns a feature off.
 * For example, without {@code BGSAVE} a maintenance waits for a server's next save point after a slot migration.
 */
public enum OptionalPermission {
    ACL_DRYRUN(
            "acl|dryrun",
            "Checks the permissions beforehand. Without it, failovers go ahead, but no slot moves and no spare is borrowed.",
            "ACL",
            "DRYRUN",
            "default",
            "INFO"),
    ACL_USERS("acl|users", "Compares the names of the users before a node takes over.", "ACL", "USERS"),
    CLIENT_LIST(
            "client|list",
            "Finds stale clients, sharded subscribers, what a dry run says about clients, and the users that are in use.",
            "CLIENT",
            "LIST"),
    CLIENT_KILL(
            "client|kill",
            "Closes the connections whose sharded subscriptions a failover or slot move has ended.",
            "CLIENT",
            "KILL",
            "ID",
            "1"),
    COMMAND_LIST(
            "command|list",
            "Finds the commands of a module that another node lacks. Runs only then.",
            "COMMAND",
            "LIST"),
    FUNCTION_LIST("function|list", "Reads the function libraries of a server that has some.", "FUNCTION", "LIST"),
    FUNCTION_LOAD(
            "function|load",
            "Restores the function libraries that a node loses when it leaves a shard.",
            "FUNCTION",
            "LOAD",
            "code"),
    BGSAVE(
            "bgsave",
            "Saves after slots have moved, on servers with save points and no append-only file. Without it, the maintenance"
                    + " waits for their next save.",
            "BGSAVE");

    private final String right;
    private final String sentence;

    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> example;

    OptionalPermission(String right, String sentence, String... example) {
        this.right = right;
        this.sentence = sentence;
        this.example = List.of(example);
    }

    /** Returns the name that ACL rules use. */
    public String right() {
        return right;
    }

    /**
     * Returns whether the operator simply sends this command when it cannot check the permission with
     * {@code ACL DRYRUN} first. That is true only if a refusal of the command in the middle of a maintenance loses
     * nothing.
     */
    public boolean mayBeTried() {
        return this != ACL_DRYRUN && this != FUNCTION_LOAD && this != BGSAVE;
    }

    public String sentence() {
        return sentence;
    }

    /**
     * Returns a sample call of the command, with which {@code ACL DRYRUN} tests the permission. The call needs
     * arguments, because {@code ACL DRYRUN} also checks their number.
     */
    public List<String> example() {
        return example;
    }
}
