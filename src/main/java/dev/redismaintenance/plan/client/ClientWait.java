package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Delays the release of a pod while clients may still send commands to it. A release that was already given is never
 * withdrawn because of clients.
 *
 * @param limit the longest wait, counted from {@code slotsGone}; zero means no wait
 * @param released whether the stored progress or the pod's label has already said that the pod may stop
 */
public record ClientWait(Duration limit, Instant slotsGone, boolean released) {
    public static final int LONGEST_SECONDS = 3600;

    public Instant deadline() {
        return slotsGone.plus(limit);
    }

    /** Returns a wait to use instead of a decision that would release the pod, or empty if the decision stands. */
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
