package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.machine.ClusterRehearsal;
import dev.redismaintenance.plan.machine.EvictionPolicy;
import dev.redismaintenance.plan.machine.EvictionSettings;
import dev.redismaintenance.plan.machine.WorkerPod;
import dev.redismaintenance.plan.machine.WorkerRehearsal;
import dev.redismaintenance.plan.machine.WorkerSituation;
import dev.redismaintenance.server.Servers;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts what would happen to one Redis cluster if a worker were drained now. It reads the same data as a real
 * drain's maintenance, but creates no NodeMaintenance. Use a new instance for each check of the cluster. An instance
 * shares no remembered state with real maintenances, so a prediction never influences them.
 */
public final class DrainPreviewObserver {
    /** Limits how often a preview measures the keys in one pod's slots: once, and again if that result is outdated. */
    private static final int COUNTS_PER_POD = 2;

    private final Kubernetes kubernetes;
    private final Observer observer;
    private final WorkerPodRehearser pending;
    private final SlotCountCache counts;
    private final ServerAnswerCache answers;
    private final EvictionPolicy evictions;

    /** The dependencies that all previews share. */
    public record Sources(
            Kubernetes kubernetes,
            Servers servers,
            ClusterDiscovery discovery,
            SlotCountCache counts,
            EvictionSettings settings) {}

    public DrainPreviewObserver(Sources sources, OperatorMemory memory, ServerAnswerCache answers) {
        this.kubernetes = sources.kubernetes();
        this.observer = Observer.ofPreview(kubernetes, sources.servers(), memory, sources.discovery());
        this.pending = new WorkerPodRehearser(
                kubernetes,
                observer,
                new PodClassifier(kubernetes, sources.discovery()),
                sources.settings(),
                Runnable::run);
        this.counts = sources.counts();
        this.answers = answers;
        this.evictions = new EvictionPolicy(
                true, false, Set.of(), List.of(), Set.of(), sources.settings().rescheduleTimeout(), false);
    }

    /**
     * @param drain the request that a drain would make
     * @param pods the cluster's pods on all workers
     * @param left the pods of the drained worker that the preview treats as already running on another worker
     */
    public WorkerObservation look(MaintenanceRequest drain, List<PodFacts> pods, Set<String> left, Instant now)
            throws KubernetesException {
        WorkerMaintenanceInputs entering = new WorkerMaintenanceInputs(drain, List.of(drain), evictions, now);
        WorkerPodRehearser.Found found =
                pending.rehearse(entering, pods, observer.begin(entering.all(), now, answers), new LinkedHashMap<>());
        if (!left.isEmpty()) {
            found = pending.rehearse(
                    entering, without(left, found.looks()), found.ignored(), new LinkedHashMap<>(found.troubles()));
        }
        for (int counted = 0; counted < COUNTS_PER_POD * found.looks().size(); counted++) {
            Optional<Map<String, Observation>> next = withNextCount(found);
            if (next.isEmpty()) {
                break;
            }
            found = pending.rehearse(entering, next.get(), found.ignored(), new LinkedHashMap<>(found.troubles()));
        }
        return new WorkerObservation(
                situation(drain.spec().getNodeName(), found), List.of(), List.of(), found.looks(), List.of());
    }

    private static Map<String, Observation> without(Set<String> left, Map<String, Observation> all) {
        Map<String, Observation> looks = new LinkedHashMap<>(all);
        looks.keySet().removeAll(left);
        looks.replaceAll((name, look) -> {
            Situation s = look.situation();
            ClusterView view = s.view();
            for (Member member :
                    left.stream().flatMap(pod -> s.view().ofPod(pod).stream()).toList()) {
                view = view.with(member.id(), pod -> pod.on("another worker, for " + pod.name()));
            }
            return look.with(s.with(view));
        });
        return looks;
    }

    private Optional<Map<String, Observation>> withNextCount(WorkerPodRehearser.Found found)
            throws KubernetesException {
        for (ClusterRehearsal cluster : found.clusters()) {
            Optional<WorkerRehearsal.One> stop = cluster.rehearsal().stop();
            Optional<Step.CountSlots> step = stop.flatMap(WorkerRehearsal.One::neededCount);
            if (step.isPresent()) {
                Map<String, Observation> looks = new LinkedHashMap<>(found.looks());
                looks.put(stop.get().pod(), withCount(looks.get(stop.get().pod()), step.get()));
                return Optional.of(looks);
            }
        }
        return Optional.empty();
    }

    private Observation withCount(Observation seen, Step.CountSlots step) throws KubernetesException {
        Situation counted = seen.situation().with(counts.add(step, seen));
        return seen.with(AwaitedPauseFinder.addTo(counted, kubernetes, seen.asked()));
    }

    /**
     * Describes the worker as if a drain had already cordoned it and its maintenance had begun. Otherwise a predicted
     * refusal would say "nothing was changed", which makes no sense in a preview.
     */
    private WorkerSituation situation(String worker, WorkerPodRehearser.Found found) {
        return new WorkerSituation(
                worker,
                "",
                Optional.of(new Cordon(true, Set.of())),
                found.pods().stream().map(WorkerPod::ahead).toList(),
                found.ignored(),
                found.troubles(),
                found.clusters(),
                true,
                false,
                false,
                false,
                List.of(),
                false,
                evictions,
                true);
    }

    /**
     * Returns the observation of one pod of the worker. If the worker's observation lacks the pod, for example because
     * its server was unreadable, the pod is observed now.
     */
    public Observation lookAt(String pod, MaintenanceRequest drain, WorkerObservation worker, Instant now)
            throws KubernetesException {
        if (worker.ahead().containsKey(pod)) {
            return worker.ahead().get(pod);
        }
        return observer.begin(List.of(drain), now, answers).look(drain.forPod(pod), true);
    }
}
