package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.AutomaticRequest;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import java.util.List;
import java.util.Optional;

/**
 * Stops an update that switches {@code tls-cluster} on or off. The cluster bus speaks either TLS or plain text, so the
 * first updated server reaches no other server (measured on Valkey 9.1). Neither waiting nor {@code CLUSTER MEET}
 * reconnects that server.
 */
final class ClusterBusTlsMismatch {
    private ClusterBusTlsMismatch() {}

    /**
     * Returns a server without slots whose {@code tls-cluster} setting differs from the setting of all answering
     * primaries.
     */
    static Optional<Member> cutOff(ClusterView view) {
        List<Boolean> ofVoters = view.voters()
                .filter(Member::reachable)
                .map(ClusterBusTlsMismatch::usesTls)
                .distinct()
                .toList();
        return view.all().stream()
                .filter(m -> m.reachable() && ofVoters.equals(List.of(!usesTls(m))))
                .findFirst();
    }

    /** Returns a decision that names the TLS mismatch as the cause, or empty if no mismatch affects the decision. */
    static Optional<Decision> explain(Decision decision, Situation s) {
        return cutOff(s.view()).flatMap(server -> {
            boolean own = s.node().equals(Optional.of(server.id()));
            boolean meets = decision instanceof Decision.Act act && act.step() instanceof Step.Meet;
            boolean awaitsRelease = decision.reason() == Reason.WaitingForRelease;
            if (own ? meets || (decision.holds() && !awaitsRelease) : isNextOfUpdate(s, server)) {
                return Optional.of(new Decision.Refuse(Reason.TlsMismatch, cause(server), decision.gates()));
            }
            return Optional.of(decision).filter(Decision::holds).map(held -> held.saying(cause(server)));
        });
    }

    private static boolean isNextOfUpdate(Situation s, Member updated) {
        return !s.begun()
                && s.automatic().filter(AutomaticRequest::isUpdate).isPresent()
                && s.pod()
                        .flatMap(pod -> pod.reach().controller())
                        .equals(updated.pod().flatMap(pod -> pod.reach().controller()));
    }

    /** A server that was built without TLS does not know the setting. */
    private static boolean usesTls(Member server) {
        return server.setting(Setting.TLS_CLUSTER).equals(Optional.of("yes"));
    }

    private static String cause(Member server) {
        PodFacts pod = server.pod().orElseThrow();
        String undo = pod.reach()
                .statefulSet()
                .map(set -> ": kubectl rollout undo statefulset/" + set + " -n "
                        + pod.reach().container().namespace())
                .orElse("");
        return server.name() + " cannot reach the other servers, because "
                + (usesTls(server)
                        ? "it uses TLS on the cluster bus and they do not"
                        : "they use TLS on the cluster bus and it does not")
                + ". An update cannot change tls-cluster one pod at a time, so roll it back" + undo;
    }
}
