package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes the {@link TakeoverMismatches} between a primary and the nodes that take over from it. The sentences do not depend
 * on what clients do, so the status stays the same while clients connect and disconnect.
 */
public final class TakeoverNotes {
    private static final int MOST_NOTES = 8;

    /**
     * One sentence for the status about how two servers differ in their ACL users, modules or settings.
     *
     * @param compared false if the sentence only says that the operator lacks a permission to compare the servers
     */
    public record Note(boolean compared, String sentence) {}

    private TakeoverNotes() {}

    /**
     * Returns how the primaries that have taken over the slots of the node in maintenance differ from that node in
     * their ACL users, modules or settings.
     */
    public static List<Note> entering(Situation s) {
        return bounded(s.target().stream().flatMap(node -> successors(s, node).flatMap(taker -> between(node, taker))));
    }

    /**
     * Returns how a node that is returning to service differs, in its ACL users, modules or settings, from the
     * primaries that still have its slots.
     */
    public static List<Note> leaving(Situation s) {
        return bounded(s.target().stream().flatMap(node -> successors(s, node).flatMap(giver -> between(giver, node))));
    }

    /**
     * Returns sentences to append to the message of a slot migration. They say which ACL users, modules or settings
     * differ on the receiving primaries.
     */
    public static String remarks(ClusterView view, List<Transfer> transfers) {
        return remarks(transfers.stream()
                .flatMap(t ->
                        between(view.members().get(t.from()), view.members().get(t.to()))));
    }

    static String remarks(Member source, Member taker) {
        return remarks(between(source, taker));
    }

    private static String remarks(Stream<Note> notes) {
        return bounded(notes.filter(Note::compared)).stream()
                .map(note -> ". " + note.sentence())
                .collect(Collectors.joining());
    }

    private static Stream<Member> successors(Situation s, Member node) {
        boolean wasPrimary = s.recorded()
                .filter(r -> r.slotsMoved() || r.placement().own().role() == Role.PRIMARY)
                .isPresent();
        return s.ownersOfShard().stream()
                .filter(owner -> wasPrimary && !owner.id().equals(node.id()));
    }

    private static List<Note> bounded(Stream<Note> notes) {
        return notes.distinct().limit(MOST_NOTES).toList();
    }

    private static Stream<Note> between(Member source, Member taker) {
        if (!source.reachable() || !taker.reachable()) {
            return Stream.empty();
        }
        ServerProfile from = source.profile().orElseThrow();
        ServerProfile to = taker.profile().orElseThrow();
        Stream<String> lacking = Stream.of(
                        lacks("user", from.usersMissingOn(to), source, OptionalPermission.CLIENT_LIST),
                        lacks("module", from.modulesMissingOn(to), source, OptionalPermission.COMMAND_LIST))
                .flatMap(Optional::stream);
        Stream<String> settings = new SettingMismatches(source, taker.report().orElseThrow())
                .all()
                .map(TakeoverMismatch::difference);
        Stream<String> ofTaker = Stream.concat(lacking, settings).map(text -> taker.name() + " " + text);
        Stream<Note> differences =
                Stream.concat(login(source, taker).stream(), ofTaker).map(text -> new Note(true, text));
        boolean usersKnown = from.users().isPresent() && to.users().isPresent();
        Note unknown = new Note(
                false, "The users of the servers were not compared: grant +" + OptionalPermission.ACL_USERS.right());
        return usersKnown ? differences : Stream.concat(differences, Stream.of(unknown));
    }

    /**
     * Warns if the old primary ({@code source}) might fail to authenticate at the new one ({@code taker}). That matters
     * only for a failover, after which the old primary becomes a replica of the new one.
     */
    private static Optional<String> login(Member source, Member taker) {
        boolean failover = source.replicaOf(taker.id()) || taker.replicaOf(source.id());
        return PrimaryLogin.doubt(source, taker).filter(why -> failover).map(why -> source.name() + " " + why);
    }

    private static Optional<String> lacks(String kind, Set<String> names, Member source, OptionalPermission toCheck) {
        boolean unchecked = source.profile().orElseThrow().denied().contains(toCheck);
        return Optional.of("lacks " + TakeoverMismatches.named(kind, names) + " of " + source.name()
                        + (unchecked
                                ? " (grant +" + toCheck.right() + ", and the operator checks whether clients need that)"
                                : ""))
                .filter(text -> !names.isEmpty());
    }
}
