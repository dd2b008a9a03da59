package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs in to the servers of protected pods periodically, so that the operator remembers their passwords and
 * certificates before a Secret changes. After the change, the old values cannot be read anywhere, although the running
 * servers still require them. A reloader may then start a rolling update at once, which the operator has to protect.
 * Only one thread uses an instance.
 */
public final class CredentialRefresher {
    private static final Logger LOG = LoggerFactory.getLogger(CredentialRefresher.class);
    /**
     * The pause before the first retry of a failed login, which is short because a server that has just started may not
     * answer yet. The pause doubles with each failure.
     */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    /** A successful login is repeated after this time, because people also change passwords on running servers. */
    static final Duration PERIOD = Duration.ofMinutes(5);

    private final ClusterDiscovery discovery;
    private final Map<Run, Asked> asked = new HashMap<>();

    /** Identifies one run of a container. A restarted container is checked again, because it reads its Secret again. */
    private record Run(String podUid, Optional<Instant> started) {
        static Run of(PodFacts pod) {
            return new Run(pod.uid(), pod.reach().started());
        }
    }

    private record Asked(Instant at, Duration pause) {}

    public CredentialRefresher(ClusterDiscovery discovery) {
        this.discovery = discovery;
    }

    /** @param pods all protected pods that may have a password, by namespace */
    public void check(Map<String, List<PodFacts>> pods, Instant now) {
        asked.keySet()
                .retainAll(pods.values().stream()
                        .flatMap(List::stream)
                        .map(Run::of)
                        .collect(Collectors.toSet()));
        discovery.expirePasswords();
        pods.forEach((namespace, all) ->
                logIn(namespace, all.stream().filter(pod -> isDue(pod, now)).toList(), now));
    }

    private boolean isDue(PodFacts pod, Instant now) {
        return pod.reach().started().isPresent()
                && pod.ip().isPresent()
                && !pod.terminating()
                && Optional.ofNullable(asked.get(Run.of(pod)))
                        .filter(last -> now.isBefore(last.at().plus(last.pause())))
                        .isEmpty();
    }

    private void logIn(String namespace, List<PodFacts> pods, Instant now) {
        pods.forEach(pod -> asked.merge(
                Run.of(pod), new Asked(now, FIRST_PAUSE), (last, first) -> new Asked(now, doubled(last.pause()))));
        try {
            List<ClusterDiscovery.Reply> replies =
                    discovery.askEach(namespace, Optional.empty(), pods, new ServerAnswerCache());
            IntStream.range(0, pods.size())
                    .filter(i -> replies.get(i) instanceof ClusterDiscovery.Reply.Report)
                    .forEach(i -> asked.put(Run.of(pods.get(i)), new Asked(now, PERIOD)));
        } catch (KubernetesException e) {
            LOG.warn("the passwords in namespace {} are checked again later: {}", namespace, e.getMessage());
        }
    }

    private static Duration doubled(Duration pause) {
        return Collections.min(List.of(pause.multipliedBy(2), PERIOD));
    }
}
