package dev.redismaintenance.operator.drains;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.drains.DeletionFinding.Awaited;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One open call of the webhook for a deletion, a resize or a scale-down. It repeats the {@link DeletionCheck}, and
 * decides when a finding is the answer. It never sleeps: its caller asks again after the pause that it names.
 */
public final class DeletionCall {

    private static final Logger LOG = LoggerFactory.getLogger(DeletionCall.class);

    /** The time limit of one check. The check waits half of this time for a server that does not answer. */
    private static final Duration LONGEST_CHECK = Duration.ofSeconds(4);

    private static final Duration SHORT_PAUSE = Duration.ofMillis(100);
    private static final Duration LONG_PAUSE = Duration.ofMillis(500);

    /** Only caches are read for this long while the maintenance starts, which leaves the CPU to its pass. */
    private static final Duration START_TIME = Duration.ofSeconds(1);

    private static final Duration START_PAUSE = Duration.ofMillis(25);

    /** A former primary keeps running this long, so that its clients get their MOVED replies and read the topology. */
    private static final Duration REDIRECT_TIME = Duration.ofMillis(500);

    /**
     * How long it must stay true that waiting is in vain. A replica reconnects within a second
     * ({@code replicationCron}), and a pod is recreated about as fast.
     */
    private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(2);

    /** An older finding lets no pod stop. */
    private static final Duration FRESH = Duration.ofSeconds(3);

    private final DeletionCheck check;
    private final Disruption request;
    private final Clock clock;
    private final Instant end;
    private volatile Optional<Seen> last = Optional.empty();
    private volatile boolean failsOver;
    private volatile boolean checked;

    /** @param since the first of the checks in a row that have awaited the same */
    private record Seen(DeletionFinding finding, Instant since, Instant at) {}

    /** What to do after a check. */
    public sealed interface Next {
        record Answer(AdmissionResponse response, Duration delay) implements Next {}

        record Again(Duration pause) implements Next {}
    }

    /** @param patience the time within which the call has to be answered */
    public DeletionCall(DeletionCheck check, Disruption request, Duration patience, Clock clock) {
        this.check = check;
        this.request = request;
        this.clock = clock;
        this.end = clock.instant().plus(patience);
    }

    /** Returns whether the request has to be checked at all. The method does not block. */
    public boolean isNeeded() {
        return check.concerns(request);
    }

    /** Checks the request once. Only one thread at a time calls this method. */
    public Next next() {
        Optional<DeletionFinding> found = find();
        if (found.isEmpty()) {
            return new Next.Again(START_PAUSE);
        }
        DeletionFinding finding = found.get();
        Instant now = clock.instant();
        Instant since = last.filter(seen -> seen.finding().awaited() == finding.awaited())
                .map(Seen::since)
                .orElse(now);
        last = Optional.of(new Seen(finding, since, now));
        failsOver |= finding.awaited() == Awaited.FAILOVER;
        return switch (finding.awaited()) {
            case NOTHING -> answer(finding, failsOver ? REDIRECT_TIME : Duration.ZERO);
            case REDIRECTS -> answer(finding, REDIRECT_TIME);
            case SNAPSHOT -> new Next.Again(START_PAUSE);
            case FAILOVER -> new Next.Again(SHORT_PAUSE);
            case COPY -> new Next.Again(LONG_PAUSE);
            case CONFIRMATION ->
                now.isBefore(since.plus(CONFIRMATION_TIME))
                        ? new Next.Again(LONG_PAUSE)
                        : answer(finding, Duration.ZERO);
        };
    }

    /** Returns empty if a check would find nothing new. An error must not end the call, or the pod would stop. */
    private Optional<DeletionFinding> find() {
        Instant now = clock.instant();
        try {
            if (last.filter(seen -> seen.finding().awaited() != Awaited.COPY
                                    && now.isBefore(seen.at().plus(START_TIME)))
                            .isPresent()
                    && check.awaitsSnapshot(request)) {
                return Optional.empty();
            }
            DeletionFinding finding = check.look(request, Collections.min(List.of(end, now.plus(LONGEST_CHECK))));
            checked = true;
            return Optional.of(finding);
        } catch (KubernetesException e) {
            return failure("the operator cannot check whether it may go: " + e.getMessage());
        } catch (RuntimeException e) {
            LOG.error("the webhook cannot check the stop of pod {}/{}", request.namespace(), request.pod(), e);
            return failure("the operator had an internal error, which its log shows");
        }
    }

    /**
     * The scheduler and a taint pass if every check of the call fails, because nothing can then store how long they
     * have waited.
     */
    private Optional<DeletionFinding> failure(String cause) {
        AdmissionResponse response = request.preempts() && !checked
                ? AdmissionResponse.warning("pod " + request.pod() + " stops unchecked, because " + cause)
                : check.undecided(request, cause);
        return Optional.of(new DeletionFinding(response, Awaited.COPY));
    }

    private Next answer(DeletionFinding finding, Duration delay) {
        return new Next.Answer(
                given(finding.response()), finding.response().refusal().isEmpty() ? delay : Duration.ZERO);
    }

    /** Returns the answer for a call whose time is up. */
    public AdmissionResponse atEnd() {
        Instant now = clock.instant();
        return given(last.filter(seen -> seen.finding().awaited() != Awaited.CONFIRMATION)
                .filter(seen -> seen.finding().response().refusal().isPresent()
                        || now.isBefore(seen.at().plus(FRESH)))
                .map(seen -> seen.finding().response())
                .orElseGet(() -> check.undecided(request, "the operator could not check in time whether it may go")));
    }

    private AdmissionResponse given(AdmissionResponse response) {
        if (response.refusal().isPresent()) {
            check.wakeController(request);
        }
        return response;
    }
}
