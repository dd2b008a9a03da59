package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the users, modules and {@linkplain SettingMismatches settings} of two nodes before one node takes over a
 * shard or slots from the other. Replication carries none of these over. A difference prevents the takeover only if it
 * would certainly break the application. Any other difference makes the node a worse choice, and is
 * {@linkplain TakeoverNotes reported}.
 */
public final class TakeoverMismatches {
    private static final int MOST_NAMES = 5;
    private static final int LONGEST_NAME = 64;

    private TakeoverMismatches() {}

    /**
     * Returns whether the node that takes over lacks an ACL user or a module of the source, or has a setting that
     * clients would notice. Returns false if either node does not answer.
     */
    public static boolean exist(Member source, Member taker) {
        return of(source, taker).findAny().isPresent();
    }

    /**
     * Returns why a takeover would break the application, such as a missing ACL user that clients use, and how to fix
     * that. The text continues a sentence that begins with the taker's name.
     */
    public static Optional<String> obstacle(Member source, Member taker) {
        return join(of(source, taker).filter(TakeoverMismatch::breaks));
    }

    /**
     * Returns why a node must not take its slots back from a primary (the giver) that also has slots of its own.
     *
     * <p>For example, clients are connected to the giver as an ACL user that the node lacks. That normally prevents the
     * move. But if a third primary lacks that user too, these clients cannot be using the whole cluster. They are
     * assumed to use only the giver's own slots, so the missing user is ignored.
     */
    public static Optional<String> obstacleBesideOwnSlots(ClusterView view, Member giver, Member node) {
        Predicate<TakeoverMismatch> onlyThere = mismatch -> view.voters()
                .filter(third -> !third.id().equals(node.id()))
                .flatMap(third -> of(giver, third))
                .noneMatch(other -> other.breaks() && other.subject().equals(mismatch.subject()));
        return join(of(giver, node).filter(TakeoverMismatch::breaks).filter(onlyThere));
    }

    private static Optional<String> join(Stream<TakeoverMismatch> obstacles) {
        List<String> texts = obstacles.map(TakeoverMismatch::text).toList();
        return texts.isEmpty()
                ? Optional.empty()
                : Optional.of(texts.stream().limit(MOST_NAMES).collect(Collectors.joining("; it ")));
    }

    static Stream<TakeoverMismatch> of(Member source, Member taker) {
        if (!source.reachable() || !taker.reachable()) {
            return Stream.empty();
        }
        ServerProfile from = source.profile().orElseThrow();
        ServerProfile to = taker.profile().orElseThrow();
        Optional<String> unread =
                from.usage().failure().map(why -> "which may be in use on " + source.name() + " (" + why + ")");
        Stream<TakeoverMismatch> users = lacking(
                "user",
                from.usersMissingOn(to),
                from.usage().users(),
                unread.orElse("with which clients are connected to " + source.name())
                        + ": create it with ACL SETUSER on " + taker.name());
        Stream<TakeoverMismatch> modules = lacking(
                "module",
                from.modulesMissingOn(to),
                from.usage().modules(),
                unread.orElse("whose commands have run on " + source.name()) + ": load it on " + taker.name()
                        + ", or run CONFIG RESETSTAT on " + source.name() + " if it is no longer used");
        return Stream.of(
                        users,
                        modules,
                        new SettingMismatches(source, taker.report().orElseThrow()).all())
                .flatMap(some -> some);
    }

    private static Stream<TakeoverMismatch> lacking(
            String kind, Set<String> missing, Set<String> inUse, String breakage) {
        return missing.stream()
                .sorted()
                .map(name -> TakeoverMismatch.of(kind + " " + name, "lacks " + named(kind, List.of(name)))
                        .breakingIf(inUse.contains(name), breakage));
    }

    /** Returns a text like "the users a, b and 3 more". A server can have thousands of users, with names of any length. */
    static String named(String kind, Collection<String> names) {
        return "the " + kind + (names.size() == 1 ? " " : "s ") + some(names);
    }

    static String some(Collection<String> names) {
        String first = names.stream()
                .sorted()
                .limit(MOST_NAMES)
                .map(name -> name.length() > LONGEST_NAME ? name.substring(0, LONGEST_NAME) + "…" : name)
                .collect(Collectors.joining(", "));
        return first + (names.size() > MOST_NAMES ? " and " + (names.size() - MOST_NAMES) + " more" : "");
    }
}
