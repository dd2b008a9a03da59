package dev.redismaintenance.server;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import java.util.List;

/**
 * The servers of a cluster. Each call is a short exchange with one server, bounded in time; each may be repeated.
 */
public interface Servers {

    /**
     * What the server says of itself and the cluster; its settings are those of {@link dev.redismaintenance.cluster.node.Setting#READ}.
     * While it reads its data (after a start, or at the end of an initial copy) Valkey answers and says so in the report, and so does Redis
     * 8.8; older Redis answers nothing, which is {@link ServerException.Kind#Loading} here.
     */
    NodeReport report(Endpoint server) throws ServerException;

    /**
     * How the server sees the cluster, in a text that stays the same as long as no node, role, slot or link changes, nor whether it may be
     * promoted and moved to other shards. It costs a fraction of a report, and says less: nothing of other settings, memory or rights.
     */
    default String glance(Endpoint server) throws ServerException {
        NodeReport report = report(server);
        return Integer.toHexString(List.of(report.rows(), report.stateOk(), report.settings()).hashCode());
    }

    /** Returns the server's {@code CLUSTER NODES}. */
    default List<NodeRow> rows(Endpoint server) throws ServerException {
        return report(server).rows();
    }

    /** What this account may not do of what maintenance needs; nothing is run. */
    Denied denied(Endpoint server) throws ServerException;

    /** Returns those of the users and modules that clients use. It lists all clients if a user is asked about, which can take a while. */
    UserAndModuleUsage usage(Endpoint server, UserAndModuleUsage asked) throws ServerException;

    /** Lists connections with {@code CLIENT LIST}. The server serves nobody else while it formats the lines. */
    List<ClientConnection> clients(Endpoint server, ClientFilter filter) throws ServerException;

    /** Closes these connections with {@code CLIENT KILL ID}, and returns how many of them still existed. */
    long closeClients(Endpoint server, List<Long> ids) throws ServerException;

    /** Copies one function library with {@code FUNCTION LOAD}. A library of that name on the target stays as it is. */
    void copyLibrary(Endpoint from, Endpoint to, String name) throws ServerException;

    /** {@code CLUSTER FAILOVER} on a replica. The reply proves only that the server has begun. */
    void failover(Endpoint replica) throws ServerException;

    /** {@code CLUSTER REPLICATE}. A replica of another shard is emptied first, so that it cannot be elected before its copy. */
    void replicate(Endpoint node, NodeId primary) throws ServerException;

    /**
     * Makes a replica an empty primary that stays a member or can be met again: {@code CLUSTER REPLICATE NO ONE} where the
     * server has it, else {@code CLUSTER RESET SOFT}, which keeps its id. An empty primary is left as it is; one that owns slots
     * is refused. Both commands delete the function libraries with the keys.
     */
    void letGo(Endpoint replica) throws ServerException;

    /** {@code CLUSTER MEET} of a node at an address that the others can reach. */
    void meet(Endpoint via, String host, int port, int busPort) throws ServerException;

    /** {@code CLUSTER FORGET}; of a dead node only. One that the server does not know is forgotten already. */
    void forget(Endpoint server, NodeId dead) throws ServerException;

    /** Keys that the server tells of in a slot. Redis 8.4 and later tells of none in one that it neither owns nor has open. */
    long keysInSlot(Endpoint server, int slot) throws ServerException;

    /** Keys that a primary holds in a slot that nobody owns. Where it hides them, the slot is opened for as long as the question takes. */
    long keysInUnownedSlot(Endpoint server, int slot) throws ServerException;

    /**
     * The server counts a slot that nobody claims among its own, and says so with an epoch that the others believe: as at the end of a
     * move from {@code other}, the primary that some of them may still take for its owner.
     */
    void own(Endpoint server, NodeId self, NodeId other, int slot) throws ServerException;

    /** {@code CONFIG SET}. */
    void set(Endpoint node, String name, String value) throws ServerException;

    /**
     * Cancels every atomic migration of slots that this server has begun and not ended: Valkey's are begun by their source, Redis's
     * by their target. Their slots stay where they are. Nothing to cancel is no error. Migrations that have ended are not undone.
     *
     * <p>One that may be handing over is not cancelled, and nothing is said: it ends by itself, as the next look tells. With Valkey that is
     * one that is being copied, and none is cancelled beside it: its source would take writes again while the target takes over, and those
     * are lost (server's code; seen on 9.1.2). With Redis it is one of which all has been copied: its source would take no writes for up to
     * ten seconds (measured, 8.8). A Redis that gives slots is told nothing: its target would begin anew within a second, or take over
     * while the source takes writes again (measured, 8.8).
     */
    void cancelJobs(Endpoint server) throws ServerException;
}
