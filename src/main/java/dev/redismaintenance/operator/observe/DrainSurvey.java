package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.pod.Cordon;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.memory.ServerAnswers;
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
 * Observes the workers of one cluster as their automatic maintenances would, without creating any. One instance serves one check. It has a
 * memory of its own, so no real maintenance learns anything from it.
 */
public final class DrainSurvey {
    /** Each pod may need a count, and a second one if the first is outdated. */
    private static final int COUNTS_PER_POD = 2;

    private final Observer observer;
    private final PendingPods pending;
    private final SlotCounts counts;
    private final ServerAnswers answers;
    private final EvictionPolicy evictions;

    /** What all checks share. */
    public record Sources(
            Kubernetes kubernetes,
            Servers servers,
            ClusterDiscovery discovery,
            SlotCounts counts,
            EvictionSettings settings) {}

    public DrainSurvey(Sources sources, OperatorMemory memory, ServerAnswers answers) {
        Kubernetes kubernetes = sources.kubernetes();
        this.observer = Observer.ofPreview(kubernetes, sources.servers(), memory, sources.discovery());
        this.pending = new PendingPods(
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
     * @param pods  the cluster's pods on all workers
     * @param left  those of the worker that count as running on another one
     */
    public WorkerObservation look(MaintenanceRequest drain, List<PodFacts> pods, Set<String> left, Instant now)
            throws KubernetesException {
        EnteringWorker entering = new EnteringWorker(drain, List.of(drain), evictions, now);
        PendingPods.Found found =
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

    private Optional<Map<String, Observation>> withNextCount(PendingPods.Found found) {
        for (ClusterRehearsal cluster : found.clusters()) {
            Optional<WorkerRehearsal.One> stop = cluster.rehearsal().stop();
            Optional<Step.CountSlots> step = stop.flatMap(WorkerRehearsal.One::neededCount);
            if (step.isPresent()) {
                Map<String, Observation> looks = new LinkedHashMap<>(found.looks());
                looks.compute(stop.get().pod(), (pod, look) -> withCount(look, step.get()));
                return Optional.of(looks);
            }
        }
        return Optional.empty();
    }

    private Observation withCount(Observation seen, Step.CountSlots step) {
        return seen.with(seen.situation().with(counts.add(step, seen)));
    }

    /** The drain has cordoned the worker. The maintenance counts as begun, so that no message says "nothing was changed". */
    private WorkerSituation situation(String worker, PendingPods.Found found) {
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

    /** Returns the observation of one pod of the worker, also of one that the worker's maintenance could not read. */
    public Observation lookAt(String pod, MaintenanceRequest drain, WorkerObservation worker, Instant now)
            throws KubernetesException {
        if (worker.ahead().containsKey(pod)) {
            return worker.ahead().get(pod);
        }
        return observer.begin(List.of(drain), now, answers).look(drain.forPod(pod), true);
    }
}
