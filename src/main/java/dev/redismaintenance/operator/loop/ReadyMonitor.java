package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Is what {@code Ready} says still true? Whoever takes a machine down goes by it, so resources in maintenance are looked at every second. A
 * full look asks every server of the cluster a dozen questions and decides from the answers. As long as the few servers that matter see the
 * cluster as they did then, and nothing has changed in Kubernetes, it would find the same again.
 *
 * <p>What neither shows, such as a Secret or an account, is found by a full look every {@link #LONGEST}.
 */
final class ReadyMonitor {
    private static final Duration LONGEST = Duration.ofSeconds(60);
    /** While a server does not answer, only a full look shows when it is back; and only that finds new pods of a Kubernetes Node. */
    private static final Duration DOUBTFUL = Duration.ofSeconds(10);

    private static final int SERVERS = 8;

    private final TopologyProbes glances;
    private final Function<String, Optional<Object>> version;
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();
    private final Map<String, Before> before = new ConcurrentHashMap<>();

    /** @param seen what the servers said right before the look; of the first look that is not known */
    private record Watch(
            ResourceID id, Object version, Set<Endpoint> servers, Optional<Map<Endpoint, String>> seen, Instant until) {
        boolean stands(Optional<Object> now, Map<Endpoint, String> answers) {
            return now.filter(version::equals).isPresent()
                    && seen.filter(all -> all.entrySet().stream()
                                    .allMatch(e -> e.getValue().equals(answers.get(e.getKey()))))
                            .isPresent();
        }
    }

    /** As it was right before the look that is going on: what changes during that look brings another one. */
    private record Before(Optional<Object> version, Map<Endpoint, String> seen) {}

    /** @param version of everything in a namespace, the same while nothing changes there */
    ReadyMonitor(TopologyProbes glances, Function<String, Optional<Object>> version) {
        this.glances = glances;
        this.version = version;
    }

    /** Of which resources may something have changed that they rest on? Asked once a second, for all together. */
    List<ResourceID> disturbed() {
        Map<Endpoint, String> answers = glances.of(
                watches.values().stream().flatMap(w -> w.servers().stream()).collect(Collectors.toSet()));
        Map<String, Optional<Object>> versions = new HashMap<>();
        return watches.values().stream()
                .filter(w ->
                        !w.stands(versions.computeIfAbsent(w.id().getNamespace().orElse(""), version), answers))
                .map(Watch::id)
                .toList();
    }

    /**
     * For how long it still rests, where nothing has changed since the last full look that found nothing to do.
     *
     * @param rests the resource itself is as it was then
     */
    Optional<Duration> unchanged(NodeMaintenance m, boolean rests, Instant now) {
        String uid = m.getMetadata().getUid();
        Optional<Object> present = version.apply(m.getMetadata().getNamespace());
        Optional<Watch> watch = Optional.ofNullable(watches.remove(uid));
        Map<Endpoint, String> seen = glances.of(watch.map(Watch::servers).orElse(Set.of()));
        before.put(uid, new Before(present, seen));
        Optional<Watch> same = watch.filter(w -> rests && w.stands(present, seen) && now.isBefore(w.until()));
        same.ifPresent(w -> watches.put(uid, w));
        return same.map(w -> Duration.between(now, w.until()));
    }

    /**
     * The look that followed found it in maintenance. Where that had to be told first, or the servers that matter were not known, the next
     * turn looks in full once more.
     *
     * @return when to look again, unless it is disturbed before; empty where that could not be noticed
     */
    Optional<Duration> settled(NodeMaintenance m, Situation s, Map<NodeId, Endpoint> endpoints, Instant now) {
        Set<Endpoint> servers = mattering(s)
                .map(endpoints::get)
                .filter(Objects::nonNull)
                .limit(SERVERS)
                .collect(Collectors.toSet());
        return settled(m, servers, s.view().all().stream().allMatch(Member::reachable) ? LONGEST : DOUBTFUL, now);
    }

    /** A whole Kubernetes Node, whose pods are watched by their own NodeMaintenances. */
    Optional<Duration> settled(NodeMaintenance m, Instant now) {
        return settled(m, Set.of(), DOUBTFUL, now);
    }

    private Optional<Duration> settled(NodeMaintenance m, Set<Endpoint> servers, Duration longest, Instant now) {
        String uid = m.getMetadata().getUid();
        Optional<Before> was = Optional.ofNullable(before.remove(uid));
        Optional<Map<Endpoint, String>> seen =
                was.map(Before::seen).filter(answers -> answers.keySet().equals(servers));
        Optional<Object> then = was.flatMap(Before::version);
        then.ifPresent(
                v -> watches.put(uid, new Watch(ResourceID.fromResource(m), v, servers, seen, now.plus(longest))));
        return then.map(v -> longest);
    }

    void forget(String uid) {
        watches.remove(uid);
        before.remove(uid);
    }

    /** The node itself, and those that have the shard now. All see slots that change their owner, and nodes that fail. */
    private static Stream<NodeId> mattering(Situation s) {
        Set<NodeId> owners = new HashSet<>();
        s.recorded()
                .ifPresent(r -> s.view()
                        .ownersOf(r.placement().shardSlots(r.placement().node()))
                        .forEach(o -> owners.add(o.id())));
        Stream<NodeId> copies = s.view().all().stream()
                .filter(m -> m.primary().filter(owners::contains).isPresent())
                .map(Member::id)
                .sorted();
        return Stream.of(s.node().stream(), owners.stream().sorted(), copies)
                .flatMap(ids -> ids)
                .distinct();
    }
}
