package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Reads the servers and pods of one shard, while the webhook decides whether a pod of that shard may stop. It changes
 * nothing, so any operator pod can do this without a lock.
 *
 * @param surveys supplies a new observer with an empty memory for each call, because the view of a single shard must
 *     not be remembered as an observation of the whole cluster
 */
public record WebhookShardObserver(
        Kubernetes kubernetes, Supplier<PodReleaseObserver> surveys, Executor questions, Clock clock) {

    /**
     * Returns the pod's situation, or empty if the cache still has an earlier pod or an earlier run of its container.
     * No server is waited for beyond the deadline.
     *
     * @param asked the request for the pod, or the request for its worker
     * @param all the requests of the namespace
     */
    public Optional<Situation> look(
            MaintenanceRequest asked, List<MaintenanceRequest> all, PodFacts pod, Instant deadline)
            throws KubernetesException {
        PodReleaseObserver survey = surveys.get();
        Observer.Round round = survey.observer()
                .begin(all, clock.instant(), new ServerAnswerCache(new TimeLimitedReader(questions, clock, deadline)));
        Situation seen = withCause(survey.look(asked, pod.name(), round));
        boolean same = seen.pod()
                .filter(cached -> cached.uid().equals(pod.uid())
                        && cached.reach().started().equals(pod.reach().started()))
                .isPresent();
        return same ? Optional.of(withFreshPods(asked.namespace(), seen, pod)) : Optional.empty();
    }

    /** With unusable connection settings, no server was asked. That is then why the pod's server cannot be read. */
    private static Situation withCause(Observation seen) {
        Situation s = seen.situation();
        return seen.blocked()
                .filter(cause -> cause.reason() == Reason.ConnectionSettingsInvalid)
                .map(cause -> s.with(s.subject().with(cause)))
                .orElse(s);
    }

    /**
     * Reads the other pods of the shard from the API server. The cache may not show yet that one of these pods is
     * terminating or has gone into maintenance.
     */
    private Situation withFreshPods(String namespace, Situation s, PodFacts own) throws KubernetesException {
        ClusterView view = s.view();
        List<Member> others = s.primary().stream()
                .flatMap(primary -> s.view().shardOf(primary.id()))
                .filter(m -> m.reachable()
                        && m.pod().filter(pod -> !pod.name().equals(own.name())).isPresent())
                .toList();
        for (Member member : others) {
            Optional<PodFacts> fresh = kubernetes.pod(namespace, member.name());
            view = fresh.filter(pod ->
                                    pod.uid().equals(member.pod().orElseThrow().uid()))
                            .isPresent()
                    ? view.with(member.id(), cached -> cached.terminating() ? cached : fresh.get())
                    : view.without(member.id());
        }
        return s.with(view).with(s.subject().in(Optional.of(own)));
    }
}
