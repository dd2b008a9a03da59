package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.VolumeMount;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.plan.pod.DeletionVerdict.KeysStay;
import dev.redismaintenance.plan.pod.DeletionVerdict.Refused;
import dev.redismaintenance.plan.pod.DeletionVerdict.Released;
import java.util.Optional;

/**
 * Decides whether an update with the StatefulSet strategy Recreate may delete a pod. The controller starts no pod until
 * all old ones are gone ({@code recreateDeleteAndWait} in {@code stateful_set_control.go}). So every copy counts as the
 * last one, and a replica that passed would stay away for as long as its primary is held.
 */
public final class RecreateRule {

    private static final String CAUSE = "the strategy Recreate stops all pods at once";

    private RecreateRule() {}

    public static DeletionVerdict verdict(Situation s) {
        DeletionCost cost = DeletionCost.of(s);
        if (cost == DeletionCost.NOTHING) {
            return new Released();
        }
        Optional<Member> running = s.target().filter(Member::reachable);
        if (running.isPresent()) {
            return SavedKeys.volumeOf(running.get())
                    .filter(VolumeMount::followsPod)
                    .<DeletionVerdict>map(volume -> new KeysStay(CAUSE, volume.claim()))
                    .orElseGet(() -> refusal(SavedKeys.whyNotKept(running.get())));
        }
        PodFacts pod = s.pod().orElseThrow();
        // A pod that is ready may be silent only for the operator, as behind a NetworkPolicy.
        boolean hangs = s.trouble().filter(Trouble::noAnswer).isPresent() && !pod.ready();
        if (cost != DeletionCost.VOLUME
                && !(hangs && DownServerFiles.outlastPod(pod) && SavedKeys.mayAppend(s.view()))) {
            return refusal("the operator cannot ask its server whether a volume keeps its keys");
        }
        return DownServerFiles.endWithPod(s.view(), pod)
                ? refusal("no lasting volume keeps its files")
                : new Released();
    }

    /** @param why a clause that says why the keys may be lost */
    public static Refused refusal(String why) {
        return new Refused(
                CAUSE + ", and " + why + ". Change the StatefulSet's updateStrategy to RollingUpdate, or accept the"
                        + " loss with the annotation redis-maintenance.dev/automatic=false");
    }
}
