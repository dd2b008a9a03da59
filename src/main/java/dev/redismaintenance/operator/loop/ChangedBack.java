package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.resource.Intent;
import dev.redismaintenance.plan.Situation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Does somebody else change back what keeps a node in maintenance? Operators of clusters apply their settings and labels every few seconds.
 * As with {@link Undone}, what was changed back twice is not done a third time.
 *
 * <ul>
 * <li>The settings only guard against rare events, so the node stays in maintenance without them.</li>
 * <li>Without its label nobody could tell that the pod is in maintenance, so a person has to act.</li>
 * </ul>
 *
 * <p>A change of the resource begins anew, and so does a server or a pod that was restarted.
 */
final class ChangedBack {
    private static final Duration WITHIN = Duration.ofMinutes(10);
    private static final int ROUNDS = 2;
    private static final String LABEL = "label";
    private static final Set<String> GUARDS = Set.of(Setting.ALLOW_REPLICA_MIGRATION);

    private final Map<String, Past> pasts = new ConcurrentHashMap<>();

    /**
     * @param of   of which server, pod and version of the resource it is told
     * @param kept what was as maintenance wants it at the last look
     * @param lost when each of these was found changed back
     */
    private record Past(List<Object> of, Set<String> kept, Map<String, List<Instant>> lost) {
        Past seen(Set<String> present, Instant now) {
            Map<String, List<Instant>> all = new TreeMap<>(lost);
            kept.stream()
                    .filter(name -> !present.contains(name))
                    .forEach(name -> all.put(
                            name,
                            Stream.concat(
                                            lost.getOrDefault(name, List.of()).stream()
                                                    .filter(at ->
                                                            at.plus(WITHIN).isAfter(now)),
                                            Stream.of(now))
                                    .toList()));
            return new Past(of, present, all);
        }
    }

    /** What has been changed back too often to be done once more. */
    record Finding(Set<String> settings, boolean label) {
        static final Finding NONE = new Finding(Set.of(), false);
    }

    Finding look(NodeMaintenance resource, Situation s, Instant now) {
        String uid = resource.getMetadata().getUid();
        Optional<NodeReport> report = s.target().filter(Member::reachable).flatMap(Member::report);
        if (!Intent.wants(resource)
                || Intent.dryRun(resource)
                || !s.begun()
                || report.isEmpty()
                || s.pod().isEmpty()) {
            pasts.remove(uid);
            return Finding.NONE;
        }
        List<Object> of = List.of(
                resource.getMetadata().getGeneration(),
                report.get().runId(),
                s.pod().get().uid());
        Set<String> present = present(report.get(), s.pod().get());
        Past past = pasts.compute(uid, (same, p) -> {
            Past known = p != null && p.of().equals(of) ? p : new Past(of, Set.of(), Map.of());
            return known.seen(present, now);
        });
        Set<String> often = new TreeSet<>(past.lost().keySet());
        often.removeIf(name -> past.lost().get(name).size() < ROUNDS);
        boolean label = often.remove(LABEL);
        return new Finding(often, label && !present.contains(LABEL));
    }

    private static Set<String> present(NodeReport report, PodFacts pod) {
        Set<String> present = new TreeSet<>(GUARDS);
        present.removeIf(
                name -> report.setting(name).filter(Setting.given(name)::equals).isEmpty());
        if (pod.closed()) {
            present.add(LABEL);
        }
        return present;
    }

    /** The same, as though these settings were as they should be. */
    static Situation without(Situation s, Set<String> settings) {
        if (settings.isEmpty() || s.node().isEmpty()) {
            return s;
        }
        return s.with(s.view().withReport(s.node().get(), report -> {
            NodeReport kept = report;
            for (String name : settings) {
                kept = kept.setting(name).isPresent() ? kept.with(name, Setting.given(name)) : kept;
            }
            return kept;
        }));
    }

    void forget(String uid) {
        pasts.remove(uid);
    }
}
