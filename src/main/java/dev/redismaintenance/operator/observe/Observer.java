package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.SlotsSeen;
import dev.redismaintenance.server.Servers;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Observes clusters in rounds. A {@link Round} searches each cluster once ({@link ClusterSearch}), and builds one view of it
 * ({@link ClusterObservation}). Each request of that cluster adds only what concerns its own pod ({@link PodMaintenanceObserver}).
 */
public final class Observer {

    private static final int MOST_LOOKS = 5;

    private final PodMaintenanceObserver.Sources sources;
    private final OperatorMemory memory;

    /** @param snapshotsKept how many snapshots that were made ahead of one pod are kept; 0: all */
    public Observer(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery, int snapshotsKept) {
        this(kubernetes, servers, memory, discovery, snapshotsKept, PodMaintenanceObserver.Purpose.MAINTENANCE);
    }

    static Observer ofPreview(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery) {
        return new Observer(kubernetes, servers, memory, discovery, 0, PodMaintenanceObserver.Purpose.PREVIEW);
    }

    public static Observer ofRelease(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery) {
        return new Observer(kubernetes, servers, memory, discovery, 0, PodMaintenanceObserver.Purpose.RELEASE);
    }

    private Observer(Kubernetes kubernetes, Servers servers, OperatorMemory memory, ClusterDiscovery discovery, int snapshotsKept,
            PodMaintenanceObserver.Purpose purpose) {
        this.sources = new PodMaintenanceObserver.Sources(kubernetes, servers, discovery, new RequestedSnapshots(kubernetes, snapshotsKept),
                new AnnouncedNames(), purpose);
        this.memory = memory;
    }

    /**
     * @param all the requests of one namespace
     * @param answers those that the servers have given already; it receives the new ones
     */
    public Round begin(List<MaintenanceRequest> all, Instant now, ServerAnswerCache answers) {
        return new Round(all, now, answers);
    }

    /** The observations of one moment. One thread at a time uses it. */
    public final class Round {

        private final List<MaintenanceRequest> all;
        private final Instant now;
        private final ServerAnswerCache answers;
        private final List<ClusterObservation> clusters = new ArrayList<>();
        /** By pod. A migration that ends while the servers are asked is half done in what they say. */
        private final Map<String, SlotsSeen> moving = new HashMap<>();

        private Round(List<MaintenanceRequest> all, Instant now, ServerAnswerCache answers) {
            this.all = all;
            this.now = now;
            this.answers = answers;
            all.stream().filter(request -> !request.isOfWorker()).forEach(request -> moving.put(request.pod(),
                    memory.of(request.namespace()).workers().seen(request.pod(), SlotRanges.NONE, now)));
        }

        ServerAnswerCache answers() {
            return answers;
        }

        /** @param preflight whether to ask what the account may not run */
        public Observation look(MaintenanceRequest request, boolean preflight) throws KubernetesException {
            Observation seen = once(request, preflight);
            // a person's reshard shows another slot without an owner at each look; a slot that is lost stays the same
            SlotRanges before = SlotRanges.NONE;
            for (int looks = 1; looks < MOST_LOOKS; looks++) {
                SlotRanges lost = seen.situation().lost();
                if (lost.isEmpty() || lost.intersects(before)) {
                    break;
                }
                before = lost;
                seen = new Round(all, now, answers.nextRound()).once(request, preflight);
            }
            return seen;
        }

        private Observation once(MaintenanceRequest request, boolean preflight) throws KubernetesException {
            NamespaceMemory namespace = memory.of(request.namespace());
            Optional<ClusterObservation> known = clusters.stream().filter(cluster -> cluster.covers(request)).findFirst();
            ClusterObservation cluster = known.isPresent() ? known.get() : search(request, namespace);
            return new PodMaintenanceObserver(sources, namespace, cluster, request, all, now)
                    .observe(Optional.ofNullable(moving.get(request.pod())).filter(SlotsSeen::moving), preflight, answers);
        }

        private ClusterObservation search(MaintenanceRequest request, NamespaceMemory namespace) throws KubernetesException {
            ClusterSearch search = new ClusterSearch(request, all, sources.kubernetes().snapshots(request.namespace()),
                    sources.purpose() == PodMaintenanceObserver.Purpose.RELEASE);
            ClusterDiscovery.Found found = sources.discovery().find(request.namespace(),
                    ClusterDiscovery.requestedBy(request), search.recordedPods(), search, answers);
            ClusterObservation cluster = ClusterObservation.of(request, found, search.records(), search.recordedIds(found.members()),
                    namespace, now);
            clusters.add(cluster);
            return cluster;
        }
    }
}
