package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ServerAnswers;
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
 * Logs in to the servers of protected pods now and then, so that their password and certificates are known before a Secret changes.
 * Afterwards nothing else has the old ones, and a reloader starts the update at once. One thread uses an instance.
 */
public final class PasswordCheck {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordCheck.class);
    /** A server that has just started may not answer yet. The pause doubles with each failure. */
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    /** People also change passwords on running servers. */
    static final Duration PERIOD = Duration.ofMinutes(5);

    private final ClusterDiscovery discovery;
    private final Map<Run, Asked> asked = new HashMap<>();

    /** A restarted container reads its Secret again. */
    private record Run(String podUid, Optional<Instant> started) {
        static Run of(PodFacts pod) {
            return new Run(pod.uid(), pod.reach().started());
        }
    }

    private record Asked(Instant at, Duration pause) {}

    public PasswordCheck(ClusterDiscovery discovery) {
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
                    discovery.askEach(namespace, Optional.empty(), pods, new ServerAnswers());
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
