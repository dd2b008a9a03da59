package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.text.Plural;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Withholds the release of a pod while clients may still depend on it. A pod that was released is never taken back for this.
 *
 * @param limit counts from {@code slotsGone}; zero never waits
 * @param released the stored progress or the label has already said that the pod may stop
 */
public record ClientWait(Duration limit, Instant slotsGone, boolean released) {
    public static final int LONGEST_SECONDS = 3600;

    public Instant deadline() {
        return slotsGone.plus(limit);
    }

    /** Returns the wait that replaces a release, if there is one. */
    public Optional<Decision> instead(Decision decision, Member node, StaleClientSearch search, Instant now) {
        boolean releases = (decision instanceof Decision.Done && decision.reason() == Reason.InMaintenance)
                || decision.reason() == Reason.WaitingForRelease;
        boolean followed = !ClientAccess.activity(node).hasOtherConnections()
                || (search.stale().isEmpty() && search.isQuietFor(StaleClientSearch.CONFIRMATION));
        if (!releases || released || followed || limit.isZero() || !now.isBefore(deadline())) {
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
