package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.memory.Pods;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Makes each deleted pod restart on the same worker in the runs with and without the operator. A pod with a hostPath
 * volume finds its files again only on its old worker. That luck must not decide which run loses more data.
 */
final class RestartPlacementReplay implements Oracle {
    private final CaseRun run;
    private final Set<String> restarting = new HashSet<>();
    private final Map<String, Deque<String>> workers = new HashMap<>();

    RestartPlacementReplay(CaseRun run) {
        this.run = run;
        run.onDeletion(restarting::add);
    }

    @Override
    public void afterSecond() {
        Pods pods = run.namespace.pods;
        for (String pod : List.copyOf(restarting)) {
            if (pods.exists(pod) && !pods.isTerminating(pod)) {
                restarting.remove(pod);
                workers.computeIfAbsent(pod, first -> new ArrayDeque<>()).add(pods.machineOf(pod));
            }
        }
    }

    void repeatIn(CaseRun control) {
        control.onDeletion(pod -> Optional.ofNullable(workers.get(pod))
                .map(Deque::poll)
                .filter(worker -> control.clusterOf(pod).volumes == Volumes.HOST_PATH)
                .ifPresent(worker -> control.namespace.pods.scheduler().preferOnce(pod, worker)));
    }
}
