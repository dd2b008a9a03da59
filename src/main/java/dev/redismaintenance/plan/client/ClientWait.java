package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Keeps a pod running for a while after it has given up its slots, until the clients have switched to other servers.
 * Once the operator has allowed the pod to stop, returning clients do not change that.
 *
 * @param limit the longest wait, counted from {@code slotsGone}; zero means no wait
 * @param released whether the operator has already allowed the pod to stop
 */
public record ClientWait(Duration limit, Instant slotsGone, boolean released) {
    public static final int LONGEST_SECONDS = 3600;

    public Instant deadline() {
        return slotsGone.plus(limit);
    }

    /**
     * Returns a wait if the decision would let the pod stop although clients might still be using it. Returns empty if
     * the decision can stand.
     */
    public Optional<Decision> instead(Decision decision, Member node, StaleClientSearch search, Instant now) {
        boolean releases = (decision instanceof Decision.Done && decision.reason() == Reason.InMaintenance)
                || decision.reason() == Reason.WaitingForRelease;
        boolean clientsHaveMoved = !ClientAccess.activity(node).hasOtherConnections()
                || (search.stale().isEmpty() && search.isQuietFor(StaleClientSearch.CONFIRMATION));
        if (!releases || released || clientsHaveMoved || limit.isZero() || !now.isBefore(deadline())) {
            return Optional.empty();
        }
        return Optional.of(new Decision.Wait(
                Reason.WaitingForClients,
                "pod " + node.name() + " owns no slot. The operator waits at most "
                        + Plural.of(limit.toSeconds(), "second")
                        + " until no client sends commands to it. The condition StaleClients names those "
                        + "that go on",
                decision.gates()));
    }
}
