package dev.redismaintenance.cluster.node;

import dev.redismaintenance.cluster.Role;
import java.util.List;
import java.util.Optional;

/**
 * A server's own {@code INFO replication}.
 *
 * @param linkUp        as a replica: whether the stream from its primary flows; true for a primary
 * @param syncing       as a replica: whether it is receiving its initial copy
 * @param offset        bytes of the replication stream this server has produced or applied
 * @param syncReadBytes bytes of the initial copy received, 0 outside a copy
 * @param syncTotalBytes bytes of the initial copy in all, 0 when unknown or outside a copy
 * @param outputBytesPerSecond how fast the server feeds its replicas right now
 * @param from          as a replica: the host that it asks for the stream, where it was told
 * @param failingOver   as a primary: it holds back writes for a replica that is to take over, where the server tells that (Valkey 8.1 and later)
 * @param streaming     as a replica: whether anything of the stream has come since its initial copy; true for a primary
 * @param fullCopies    how many full copies the server has begun to send since it started ({@code sync_full})
 * @param streamId      the replication ID of the stream that the offset counts; a primary has a new one after each start
 */
public record Replication(Role role, boolean linkUp, boolean syncing, long offset, long syncReadBytes,
                          long syncTotalBytes, long outputBytesPerSecond, List<ReplicaLink> replicas, Optional<String> from, boolean failingOver,
                          boolean streaming, long fullCopies, Optional<String> streamId) {
    public Replication {
        replicas = List.copyOf(replicas);
    }

    public Replication(Role role, boolean linkUp, boolean syncing, long offset, long syncReadBytes, long syncTotalBytes,
            long outputBytesPerSecond, List<ReplicaLink> replicas, Optional<String> from, boolean failingOver, boolean streaming,
            long fullCopies) {
        this(role, linkUp, syncing, offset, syncReadBytes, syncTotalBytes, outputBytesPerSecond, replicas, from, failingOver, streaming,
                fullCopies, Optional.empty());
    }

    public Replication(Role role, boolean linkUp, boolean syncing, long offset, long syncReadBytes, long syncTotalBytes,
            long outputBytesPerSecond, List<ReplicaLink> replicas, Optional<String> from, boolean failingOver, boolean streaming) {
        this(role, linkUp, syncing, offset, syncReadBytes, syncTotalBytes, outputBytesPerSecond, replicas, from, failingOver, streaming, 0);
    }

    public Replication(Role role, boolean linkUp, boolean syncing, long offset, long syncReadBytes, long syncTotalBytes, long outputBytesPerSecond,
            List<ReplicaLink> replicas) {
        this(role, linkUp, syncing, offset, syncReadBytes, syncTotalBytes, outputBytesPerSecond, replicas, Optional.empty(), false, true);
    }

    public Replication withoutSync() {
        return new Replication(role, linkUp, false, offset, 0, 0, outputBytesPerSecond, replicas, from, failingOver, streaming, fullCopies,
                streamId);
    }
}
