package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Protects the function libraries of an empty primary that the operator wants to borrow as a spare. The full copy
 * replaces the spare's libraries with the shard's libraries, and detaching the spare later deletes all libraries
 * ({@code emptyData}). The operator therefore borrows the spare only if each of its libraries can be copied back from
 * the shard. A spare that is a replica has no libraries of its own.
 */
final class SpareFunctionLibraries {
    private SpareFunctionLibraries() {}

    static List<String> toRestore(Member spare) {
        return spare.role() == Role.PRIMARY
                ? spare.profile().orElseThrow().libraryNames().stream().sorted().toList()
                : List.of();
    }

    /**
     * Returns why the empty primary would lose a function library as a temporary replica, and how to avoid that. The
     * text continues a sentence that begins with the name of that node.
     */
    static Optional<String> atRisk(Member spare, Member primary) {
        ServerProfile own = spare.profile().orElseThrow();
        if (spare.role() != Role.PRIMARY || !own.hasLibraries()) {
            return Optional.empty();
        }
        Optional<Map<String, String>> ofShard = primary.profile().flatMap(ServerProfile::libraries);
        if (own.libraries().isEmpty() || ofShard.isEmpty() || own.denied().contains(OptionalPermission.FUNCTION_LOAD)) {
            return Optional.of("would lose its function libraries as a replica: grant +"
                    + OptionalPermission.FUNCTION_LIST.right() + " +" + OptionalPermission.FUNCTION_LOAD.right()
                    + ", so that the operator can restore them");
        }
        List<String> unique = own.libraries().get().entrySet().stream()
                .filter(library -> !library.getValue().equals(ofShard.get().get(library.getKey())))
                .map(Map.Entry::getKey)
                .toList();
        if (!unique.isEmpty()) {
            return Optional.of("has function libraries that " + primary.name() + " lacks or has with other code ("
                    + TakeoverMismatches.some(unique) + "), and would lose them as a replica: load them on "
                    + primary.name()
                    + ", or delete them");
        }
        // the operator could not load the libraries back: FUNCTION LOAD is a write, and min-replicas-to-write refuses
        // writes on a primary without replicas
        return spare.setting(Setting.MIN_REPLICAS_TO_WRITE)
                .filter(demanded -> !demanded.equals("0"))
                .map(demanded ->
                        "would lose its function libraries as a replica, and its " + Setting.MIN_REPLICAS_TO_WRITE
                                + " prevents loading them again: set that to 0 there, or delete them");
    }
}
