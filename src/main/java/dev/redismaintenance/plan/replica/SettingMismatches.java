package dev.redismaintenance.plan.replica;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.view.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/** Compares the settings that clients would notice after a takeover. A setting that one of the servers does not know is not compared. */
final class SettingMismatches {
    /** The classes of keyspace events that the flag {@code A} stands for ({@code keyspaceEventsFlagsToString}). */
    private static final String ALL_EVENTS = "g$lshzxetd";

    private static final List<String> FSYNC_FROM_WEAK_TO_STRONG = List.of("no", "everysec", "always");

    private final String source;
    private final NodeReport from;
    private final NodeReport to;

    SettingMismatches(Member source, NodeReport taker) {
        this.source = source.name();
        this.from = source.report().orElseThrow();
        this.to = taker;
    }

    Stream<TakeoverMismatch> all() {
        Stream<Optional<TakeoverMismatch>> single = Stream.of(
                maxClients(),
                databases(),
                persistence(),
                differs(Setting.KEYSPACE_EVENTS, SettingMismatches::lacksEvents),
                differs(Setting.MAXMEMORY_POLICY, (theirs, own) -> to.memory().limit() > 0),
                outputBuffers());
        Stream<Optional<TakeoverMismatch>> limits =
                Setting.CLIENT_LIMITS.stream().map(name -> differs(name, SettingMismatches::isLower));
        Stream<Optional<TakeoverMismatch>> others =
                Setting.NOTICED.stream().map(name -> differs(name, (theirs, own) -> true));
        return Stream.of(single, limits, others).flatMap(some -> some).flatMap(Optional::stream);
    }

    /** The message omits the number of connections, because that number would change the status at each observation. */
    private Optional<TakeoverMismatch> maxClients() {
        boolean tooFew = isBelow(Setting.MAX_CLIENTS, from.profile().connections());
        return differs(Setting.MAX_CLIENTS, SettingMismatches::isLower)
                .map(m -> m.breakingIf(tooFew, "and " + source + " has more connections than that: raise it"));
    }

    private Optional<TakeoverMismatch> databases() {
        int inUse = from.profile().databasesInUse();
        boolean tooFew = isBelow(Setting.CLUSTER_DATABASES, inUse);
        String fix = "and " + source + " has keys in database " + (inUse - 1) + ": restart it with the same number";
        return differs(Setting.CLUSTER_DATABASES, SettingMismatches::isLower).map(m -> m.breakingIf(tooFew, fix));
    }

    private boolean isBelow(String name, long needed) {
        return to.setting(name).filter(own -> limit(own) < needed).isPresent();
    }

    private Optional<TakeoverMismatch> persistence() {
        if (appends(to)) {
            return differs(
                    Setting.APPEND_FSYNC,
                    (theirs, own) -> appends(from)
                            && FSYNC_FROM_WEAK_TO_STRONG.indexOf(own) < FSYNC_FROM_WEAK_TO_STRONG.indexOf(theirs));
        }
        boolean savesNothing = to.setting(Setting.SAVE).filter(String::isEmpty).isPresent();
        return differs(Setting.APPEND_ONLY, (theirs, own) -> true)
                .or(() -> differs(Setting.SAVE, (theirs, own) -> savesNothing))
                .map(m -> TakeoverMismatch.of(
                        m.subject(),
                        m.text() + ", so a crash loses " + (savesNothing ? "all its keys" : "more writes")));
    }

    private static boolean appends(NodeReport server) {
        return server.setting(Setting.APPEND_ONLY).filter("yes"::equals).isPresent();
    }

    /**
     * Compares the output buffer limits without the class for replicas. That class does not concern clients, and some
     * servers call it "slave" and others "replica".
     */
    private Optional<TakeoverMismatch> outputBuffers() {
        String ofReplicas = "(slave|replica)( \\d+){3} ?";
        return differs(
                Setting.OUTPUT_BUFFER_LIMIT,
                (theirs, own) -> !theirs.replaceAll(ofReplicas, "").equals(own.replaceAll(ofReplicas, "")));
    }

    /**
     * Returns a mismatch if the setting differs between the two servers in a way that matters.
     *
     * @param matters receives the present primary's value and the value of the node that takes over, and tells whether
     *     clients would be affected
     */
    private Optional<TakeoverMismatch> differs(String name, BiPredicate<String, String> matters) {
        return from.setting(name)
                .flatMap(theirs -> to.setting(name)
                        .filter(own -> !own.equals(theirs) && matters.test(theirs, own))
                        .map(own -> TakeoverMismatch.of(
                                name,
                                "has " + name + " " + shown(own) + " where " + source + " has " + shown(theirs))));
    }

    private static String shown(String value) {
        return value.isEmpty() || value.contains(" ") ? "\"" + value + "\"" : value;
    }

    private static boolean isLower(String theirs, String own) {
        return limit(own) < limit(theirs);
    }

    private static long limit(String value) {
        return value.matches("[1-9]\\d{0,17}") ? Long.parseLong(value) : Long.MAX_VALUE;
    }

    /**
     * Returns whether a server with the {@code notify-keyspace-events} value {@code own} would omit events that a
     * server with {@code theirs} publishes. Without the flag {@code K} or {@code E}, a server publishes nothing.
     */
    private static boolean lacksEvents(String theirs, String own) {
        String published = own.replace("A", ALL_EVENTS);
        return (theirs.contains("K") || theirs.contains("E"))
                && theirs.replace("A", ALL_EVENTS).chars().anyMatch(flag -> published.indexOf(flag) < 0);
    }
}
