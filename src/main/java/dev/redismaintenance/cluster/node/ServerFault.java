package dev.redismaintenance.cluster.node;

import java.util.List;

/**
 * A fault of some server versions that a step of the operator can meet.
 *
 * @param flavour {@code redis} or {@code valkey}
 * @param since the first version that is treated as faulty
 * @param fixedIn the first sound version of each series, ascending. Later series have the fix from their start
 * @param source the pull request that fixed the fault, or the measurement that showed it
 */
public record ServerFault(
        String flavour,
        ServerVersion since,
        List<ServerVersion> fixedIn,
        String source,
        String effect,
        Precaution precaution) {
    public ServerFault {
        fixedIn = List.copyOf(fixedIn);
    }

    boolean affects(String product, ServerVersion version) {
        return flavour.equals(product) && version.isAtLeast(since) && !isFixedIn(version);
    }

    private boolean isFixedIn(ServerVersion version) {
        if (fixedIn.isEmpty()) {
            return false;
        }
        return version.isAtLeast(fixedIn.getLast())
                || fixedIn.stream().anyMatch(fix -> version.isInSeriesOf(fix) && version.isAtLeast(fix));
    }
}
