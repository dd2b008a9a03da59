package dev.redismaintenance.operator.loop;

import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.kubernetes.PlacementRepairRequest;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.operator.observe.PlacementRepairObserver;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.member.Reunion;
import dev.redismaintenance.server.ServerException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the servers of a protected cluster again, after its pods have restarted with new addresses. It is one part of
 * a {@link ClusterPass}, and stores nothing, because the servers show what is left to do. A maintenance takes these steps
 * itself, with the help of its snapshot.
 */
record ClusterReconnector(PlacementRepairObserver survey, PlacementRepairStepRunner runner, boolean heals, Pace pace) {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReconnector.class);

    /** Returns whether a step has changed the cluster. */
    boolean run(PassContext pass, PlacementRepairRequest request, ServerAnswerCache answers, PassResult result)
            throws KubernetesException {
        if (!request.report().needsReconnection()
                || PlacementRepairObserver.maintenance(request.pods(), pass.requests())
                        .isPresent()) {
            return false;
        }
        PlacementRepairObserver.Seen seen =
                survey.look(pass.namespace().name(), request, Optional.empty(), answers, pass.now());
        // The cluster is busy here only if one of its pods has not opted in.
        Optional<Decision> next = Reunion.atRest(seen.situation().view(), heals)
                .filter(any -> seen.situation().busy().isEmpty());
        if (next.isEmpty() || next.get() instanceof Decision.Refuse) {
            return false;
        }
        boolean taken = next.get() instanceof Decision.Act act && take(pass.namespace(), request, seen, act);
        result.again(taken ? pace.waiting() : pace.refused());
        return taken;
    }

    private boolean take(
            NamespaceMemory namespace,
            PlacementRepairRequest request,
            PlacementRepairObserver.Seen seen,
            Decision.Act act)
            throws KubernetesException {
        String claim = "the reconnection of " + request.report().name();
        if (namespace.lease().take(claim).isPresent()) {
            return false;
        }
        Instant now = seen.situation().now();
        // A step that is repeated gives one event in an hour.
        String occasion = now.truncatedTo(ChronoUnit.HOURS).toString();
        try {
            LOG.info("{}", act.message());
            runner.run(act.step(), seen.endpoints());
            runner.publish(namespace.name(), request, EventReason.Reconnecting.event(act.message(), occasion));
            return true;
        } catch (ServerException e) {
            LOG.warn("the step has failed: {}", e.getMessage());
            runner.publish(
                    namespace.name(),
                    request,
                    EventReason.ReconnectionFailed.event(act.message() + ": " + e.getMessage(), occasion));
            return false;
        } finally {
            namespace.lease().leave(claim);
        }
    }
}
