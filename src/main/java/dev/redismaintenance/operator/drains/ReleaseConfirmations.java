package dev.redismaintenance.operator.drains;

import dev.redismaintenance.cluster.pod.LeaveRequest;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Runs one check of a release at a time for each pod. A result serves only the calls that wait for it, unless it came too late for them,
 * as it does while a server is silent. The next attempt then gets it, or the pod could never leave.
 */
public final class ReleaseConfirmations {

    /** cluster-autoscaler repeats an eviction after 10 seconds, and kubectl after 5. The time counts from the start of the check. */
    private static final Duration LATE_RESULT = Duration.ofSeconds(15);

    private final Check check;
    private final Clock clock;
    private final Map<Key, Run> runs = new ConcurrentHashMap<>();

    /** Asks the servers whether a released pod may still go. */
    @FunctionalInterface
    public interface Check {

        /** Returns why the pod has to stay, as a clause after "because". */
        Optional<String> objection(String namespace, PodFacts pod, LeaveRequest.Kind kind) throws KubernetesException;
    }

    /** A restarted server may have another role. */
    private record Key(String uid, Optional<Instant> started, LeaveRequest.Kind kind) {

        static Key of(PodFacts pod, LeaveRequest.Kind kind) {
            return new Key(pod.uid(), pod.reach().started(), kind);
        }
    }

    private record Run(Instant began, Instant deadline, CompletableFuture<Optional<String>> objection) {}

    public ReleaseConfirmations(Check check, Clock clock) {
        this.check = check;
        this.clock = clock;
    }

    /** Blocks until the result is there. */
    Optional<String> objection(String namespace, PodFacts pod, LeaveRequest.Kind kind, Instant deadline) {
        Instant now = clock.instant();
        runs.values().removeIf(run -> run.began().plus(LATE_RESULT).isBefore(now));
        Key key = Key.of(pod, kind);
        Run own = new Run(now, deadline, new CompletableFuture<>());
        Run other = runs.putIfAbsent(key, own);
        if (other != null) {
            return other.objection().join();
        }
        Optional<String> objection = Optional.of("the operator met an error of its own. Its log has more");
        try {
            objection = check.objection(namespace, pod, kind);
        } catch (KubernetesException e) {
            objection = Optional.of(e.getMessage());
        } finally {
            if (objection.isPresent()) {
                runs.remove(key, own);
            }
            own.objection().complete(objection);
        }
        return objection;
    }

    /** Drops the result of the check that the call with this deadline has begun, because that call was answered in time. */
    void answered(PodFacts pod, LeaveRequest.Kind kind, Instant deadline) {
        runs.computeIfPresent(Key.of(pod, kind), (key, run) -> run.deadline().equals(deadline) ? null : run);
    }
}
