package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.memory.Scheduler;
import dev.redismaintenance.operator.drains.Disruption;
import dev.redismaintenance.operator.simulation.world.OperatorPods;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Records the webhook's answers, and tells the test's checks which pods the webhook keeps from stopping. */
final class WebhookAnswerLog {
    /**
     * The seconds within which every simulated tool repeats a refused request. The Vertical Pod Autoscaler has the
     * longest pause.
     */
    private static final int REPEATED_WITHIN = 61;

    private final CaseRun run;
    private final Map<String, Integer> admittedAt = new HashMap<>();
    private final Map<String, Integer> failedAt = new HashMap<>();
    private final Map<String, Held> byPod = new TreeMap<>();
    private final Map<String, Disruption.Kind> kinds = new HashMap<>();

    /**
     * A pod that the webhook keeps refusing.
     *
     * @param since the second of the first refusal in an unbroken series of refusals
     */
    record Held(String pod, String uid, boolean update, String message, int since, int last) {}

    WebhookAnswerLog(CaseRun run) {
        this.run = run;
        run.namespace.onAnswer(this::answered);
    }

    private void answered(Disruption request, Optional<String> refusal) {
        String pod = request.pod();
        kinds.put(pod, request.kind());
        if (refusal.equals(OperatorPods.FAILED)) {
            failedAt.put(pod, run.story.now());
        } else {
            failedAt.remove(pod);
            run.story.tellChange("webhook for " + pod, refusal.orElse("admitted"));
        }
        noteStates(pod, request.kind());
        if (refusal.isEmpty()) {
            admittedAt.put(pod, run.story.now());
            byPod.remove(pod);
        } else if (!refusal.equals(OperatorPods.FAILED)) {
            int since = Optional.ofNullable(byPod.get(pod))
                    .filter(this::lasts)
                    .map(Held::since)
                    .orElse(run.story.now());
            byPod.put(pod, new Held(pod, uid(pod), isUpdated(pod), refusal.get(), since, run.story.now()));
        }
    }

    private void noteStates(String pod, Disruption.Kind kind) {
        Scheduler scheduler = run.namespace.pods.scheduler();
        TrueCluster cluster = run.clusterOf(pod);
        run.findings.reach(
                CoverageGoal.BUDGET_REFUSES, kind == Disruption.Kind.EVICTION && !scheduler.budgetsAllow(pod));
        run.findings.reach(CoverageGoal.POD_OUTSIDE_CLUSTER_ASKED, !cluster.servers.isMember(pod));
        run.findings.reach(
                CoverageGoal.REQUEST_WHILE_POD_IS_AWAY, cluster.pods().stream().anyMatch(scheduler::stuck));
    }

    /** Returns whether the latest request for the pod came from the StatefulSet controller. */
    boolean isUpdated(String pod) {
        return kinds.get(pod) == Disruption.Kind.CONTROLLER_DELETION;
    }

    /** Returns whether the webhook has recently admitted a request to stop the pod. */
    boolean isAdmitted(String pod) {
        return admittedAt.containsKey(pod) && run.story.now() - admittedAt.get(pod) <= REPEATED_WITHIN;
    }

    /** Returns whether the latest webhook call for any pod is recent, and has failed without an answer. */
    boolean lastCallFailed() {
        return failedAt.keySet().stream().anyMatch(this::lastCallFailed);
    }

    boolean lastCallFailed(String pod) {
        return failedAt.containsKey(pod) && run.story.now() - failedAt.get(pod) <= REPEATED_WITHIN;
    }

    boolean wasJustAdmitted(String pod) {
        return admittedAt.getOrDefault(pod, -1) == run.story.now();
    }

    List<Held> held() {
        return byPod.values().stream().filter(this::lasts).toList();
    }

    private boolean lasts(Held held) {
        return run.story.now() - held.last() <= REPEATED_WITHIN
                && held.uid().equals(uid(held.pod()))
                && !run.namespace.pods.isTerminating(held.pod());
    }

    private String uid(String pod) {
        return run.namespace.pods.find(pod).map(PodFacts::uid).orElse("");
    }
}
