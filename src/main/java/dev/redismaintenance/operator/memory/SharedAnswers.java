package dev.redismaintenance.operator.memory;

import dev.redismaintenance.plan.Step;
import dev.redismaintenance.server.Denied;
import dev.redismaintenance.server.Endpoint;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Lets one round of {@link ServerAnswers} serve all maintenances of a cluster. Each maintenance gets a round only once, so its answers
 * are always newer than its own last step. A command to a server ends the round, and so does a pause.
 */
public final class SharedAnswers {
    /** A round is shared for this long after the observation that began it. */
    private static final Duration ROUND = Duration.ofMillis(500);

    /** What an account may not run takes about 30 commands on each server, and no step of the operator changes it. */
    private static final Duration PERMISSIONS = Duration.ofSeconds(1);

    private final Set<String> served = new HashSet<>();
    private Optional<ServerAnswers> round = Optional.empty();
    private long began;
    private Instant end = Instant.MIN;
    private Map<Endpoint, Denied> denied = new ConcurrentHashMap<>();
    private Instant deniedUntil = Instant.MIN;

    /**
     * Returns the present round, if this maintenance may use it.
     *
     * @param notBefore the value of {@link System#nanoTime} after which the round must have begun, if that matters
     */
    public synchronized Optional<ServerAnswers> join(String maintenance, Instant now, Optional<Long> notBefore) {
        expire(now);
        return round.filter(
                answers -> notBefore.filter(time -> began - time <= 0).isEmpty() && served.add(maintenance));
    }

    /** Begins a round. Others can join it once {@link #share} was called. */
    public synchronized ServerAnswers begin(Instant now) {
        end = Instant.MIN;
        expire(now);
        if (denied.isEmpty()) {
            deniedUntil = now.plus(PERMISSIONS);
        }
        began = System.nanoTime();
        return new ServerAnswers(denied);
    }

    /** Offers a round to the other maintenances. {@link #begin} cannot note its owner, because {@link #expire} may run in between. */
    public synchronized void share(String maintenance, ServerAnswers answers, Instant now) {
        served.add(maintenance);
        round = Optional.of(answers);
        end = now.plus(ROUND);
    }

    /** Drops what this step makes outdated. */
    public synchronized void forgetAfter(Step step) {
        if (step instanceof Step.SetSetting set) {
            round.ifPresent(answers -> answers.forget(set.node()));
        } else if (step instanceof Step.SetSettings several) {
            several.settings().forEach(this::forgetAfter);
        } else if (!step.writesOnlyToKubernetes()) {
            end = Instant.MIN;
        }
    }

    /** Drops the answers that are too old, and with them the passwords in their endpoints. */
    public synchronized void expire(Instant now) {
        if (!now.isBefore(end)) {
            round = Optional.empty();
            served.clear();
        }
        if (!now.isBefore(deniedUntil) && !denied.isEmpty()) {
            denied = new ConcurrentHashMap<>();
        }
    }
}
