package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.VolumeMount;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Tells whether a running server leaves its keys on a volume when it stops. */
final class SavedKeys {

    private SavedKeys() {}

    /** Returns the volume with the server's data directory, or empty if the keys would not get there. */
    static Optional<VolumeMount> volumeOf(Member node) {
        if (!appends(node) || node.mayEndAtChange()) {
            return Optional.empty();
        }
        Optional<String> directory = node.setting(Setting.DIR);
        return node.pod().stream()
                .flatMap(pod -> pod.reach().container().mounts().stream())
                .filter(mount -> directory.filter(mount::contains).isPresent())
                .max(Comparator.comparingInt(mount -> mount.path().length()));
    }

    /** Returns whether a server that does not answer may have an append-only file, judging by those that do. */
    static boolean mayAppend(ClusterView view) {
        return view.all().stream().anyMatch(SavedKeys::appends);
    }

    /** Returns why no lasting volume keeps the keys, as a clause. */
    static String whyNotKept(Member node) {
        if (!appends(node)) {
            return savesAtEnd(node)
                    ? "its server has no append-only file, and may be killed before it has saved"
                    : "its server does not save its keys";
        }
        return node.mayEndAtChange()
                ? "its server has failed to save its keys"
                : "its data directory is on no lasting volume";
    }

    /**
     * Only an append-only file counts. A save at the end is lost if it takes longer than the grace period, and does not
     * begin if a shell in front of the server keeps SIGTERM from it.
     */
    private static boolean appends(Member node) {
        return node.setting(Setting.APPEND_ONLY).equals(Optional.of("yes"));
    }

    /** A server writes an RDB file at its end if it has save points, unless told otherwise ({@code finishShutdown}). */
    private static boolean savesAtEnd(Member node) {
        List<String> atSigterm =
                List.of(node.setting(Setting.SHUTDOWN_ON_SIGTERM).orElse("").split(" "));
        boolean hasSavePoints =
                node.setting(Setting.SAVE).filter(points -> !points.isEmpty()).isPresent();
        return atSigterm.contains("save") || (hasSavePoints && !atSigterm.contains("nosave"));
    }
}
