package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.Precaution;
import dev.redismaintenance.cluster.node.ServerFaults;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the commands that read a server's {@link ServerProfile}, and parses their replies. The commands are sent in two
 * rounds. The first round tests the operator's permissions with {@code ACL DRYRUN}, because the server would add each
 * refused command to its ACL LOG. The second round sends the permitted commands. If the operator may not use
 * {@code ACL DRYRUN}, the second round simply tries the commands.
 */
public final class ServerProfileCommands {
    private static final Command USERS = Command.of("ACL", "USERS");
    private static final Command PRIMARY_AUTH = Command.of("CONFIG", "GET", "masterauth");
    private static final Command STATISTICS = Command.of("INFO", "commandstats");
    private static final String MODULE = "module:name=";

    /** Valkey 9.1 lists its built-in Lua engine as a module. Other servers have the engine without listing it. */
    private static final String BUILT_IN = "lua";

    /** Matches the line of a primary without slots in {@code CLUSTER NODES}. */
    private static final Pattern EMPTY_PRIMARY = Pattern.compile("(?m)[ ,]master[ ,].* connected$");

    private static final Pattern COUNT = Pattern.compile("count=(\\d{1,18})");
    private static final Pattern SOME_LIBRARIES = Pattern.compile("number_of_libraries:[1-9]");
    private static final Pattern VALKEY_VERSION = Pattern.compile("valkey_version:(\\S+)");

    private final String infoText;
    private final boolean mishandlesMsetex;
    private final boolean hasPrimaryAuth;
    private final boolean hasLibraries;
    private final Set<OptionalPermission> denied = EnumSet.noneOf(OptionalPermission.class);
    private final Optional<Command> libraries;
    private final List<Reply> secondReplies;

    /**
     * @param replies the replies to {@link #first}, followed by the replies to {@link #second} if those have arrived
     */
    public ServerProfileCommands(List<Reply> replies) {
        List<Reply> own = replies.subList(ReportQuestions.COMMANDS.size(), replies.size());
        this.infoText = textOrNothing(replies.get(ReportQuestions.INFO));
        Matcher valkey = VALKEY_VERSION.matcher(infoText);
        this.mishandlesMsetex =
                valkey.find() && ServerFaults.demand(Precaution.NO_MOVE_UNDER_MSETEX, "valkey", valkey.group(1));
        this.hasPrimaryAuth = own.get(0) instanceof Reply.Items pair
                && pair.items().size() == 2
                && !pair.items().get(1).isEmpty();
        this.hasLibraries = SOME_LIBRARIES.matcher(infoText).find();
        boolean mayAsk = !(own.get(1 + OptionalPermission.ACL_DRYRUN.ordinal()) instanceof Reply.Failure);
        Stream.of(OptionalPermission.values())
                .filter(permission -> mayAsk ? !isOk(own.get(1 + permission.ordinal())) : !permission.mayBeTried())
                .forEach(denied::add);
        this.libraries = hasLibraries && !denied.contains(OptionalPermission.FUNCTION_LIST)
                ? Optional.of(listOfLibraries(textOrNothing(replies.get(0))))
                : Optional.empty();
        this.secondReplies = List.copyOf(own.subList(1 + OptionalPermission.values().length, own.size()));
    }

    private static boolean isOk(Reply reply) {
        return reply.equals(new Reply.Text("OK"));
    }

    /**
     * Returns {@code FUNCTION LIST}, with {@code WITHCODE} only if the cluster has a primary without slots. The code
     * can be large. The operator needs it only to compare libraries before it uses such a primary as a temporary
     * replica.
     */
    private static Command listOfLibraries(String nodes) {
        return EMPTY_PRIMARY.matcher(nodes).find() ? FunctionListParser.WITH_CODE : FunctionListParser.NAMES;
    }

    private static String textOrNothing(Reply reply) {
        return reply instanceof Reply.Text text ? text.text() : "";
    }

    /**
     * Returns the first batch of commands for a server. It reads the {@linkplain ReportQuestions#COMMANDS server's
     * state} and {@code masterauth}, and tests each optional permission of this user with {@code ACL DRYRUN}.
     */
    public static List<Command> first(String user) {
        Stream<Command> dryRuns = Stream.of(OptionalPermission.values())
                .map(permission -> Stream.concat(Stream.of("ACL", "DRYRUN", user), permission.example().stream())
                        .toList())
                .map(Command::new);
        return Stream.of(ReportQuestions.COMMANDS.stream(), Stream.of(PRIMARY_AUTH), dryRuns)
                .flatMap(some -> some)
                .toList();
    }

    public List<Command> second() {
        List<Command> commands = new ArrayList<>();
        if (!denied.contains(OptionalPermission.ACL_USERS)) {
            commands.add(USERS);
        }
        if (mishandlesMsetex) {
            commands.add(STATISTICS);
        }
        libraries.ifPresent(commands::add);
        return commands;
    }

    /**
     * Returns the server's users, modules, function libraries and clients. A part is unknown if its command has failed.
     */
    public ServerProfile profile() {
        InfoText info = InfoText.parse(infoText);
        Optional<Set<String>> users =
                !denied.contains(OptionalPermission.ACL_USERS) && secondReplies.get(0) instanceof Reply.Items names
                        ? Optional.of(Set.copyOf(names.items()))
                        : Optional.empty();
        Optional<Map<String, String>> digests = hasLibraries
                ? libraries.flatMap(asked -> FunctionListParser.digests(secondReplies.get(secondReplies.size() - 1)))
                : Optional.of(Map.of());
        long connections = info.number("connected_clients").orElse(0L)
                + info.number("cluster_connections").orElse(0L);
        int databases =
                info.databases().stream().mapToInt(number -> number + 1).max().orElse(0);
        return new ServerProfile(
                users,
                modules(),
                connections,
                databases,
                hasPrimaryAuth,
                digests,
                denied,
                UserAndModuleUsage.NONE,
                clients(info).withMsetex(usedMsetex()));
    }

    private boolean usedMsetex() {
        if (!mishandlesMsetex) {
            return false;
        }
        Reply reply = secondReplies.get(second().indexOf(STATISTICS));
        if (reply instanceof Reply.Text statistics) {
            return InfoText.parse(statistics.text()).hasRun("msetex");
        }
        throw new IllegalArgumentException("INFO commandstats is no text: " + reply);
    }

    private static ClientActivity clients(InfoText info) {
        // Redis stops counting errors by their code once scripts have produced too many different codes
        // (afterErrorReply). The total of all errors is used instead.
        long redirections = info.field("errorstat_ERRORSTATS_DISABLED").isPresent()
                ? info.number("total_error_replies").orElse(0L)
                : errors(info, "MOVED") + errors(info, "CLUSTERDOWN");
        return new ClientActivity(
                info.number("connected_clients").orElse(0L),
                info.number("pubsubshard_channels").orElse(0L),
                info.number("number_of_cached_scripts").orElse(0L),
                redirections);
    }

    private static long errors(InfoText info, String code) {
        return info.field("errorstat_" + code)
                .map(COUNT::matcher)
                .filter(Matcher::lookingAt)
                .map(count -> Long.parseLong(count.group(1)))
                .orElse(0L);
    }

    /**
     * Parses the lines of INFO directly. All modules have the same field name there, so {@link InfoText} keeps only the
     * last module.
     */
    private Set<String> modules() {
        return infoText.lines()
                .filter(line -> line.startsWith(MODULE))
                .map(line -> line.substring(MODULE.length()).split(",", 2)[0])
                .filter(name -> !name.equals(BUILT_IN))
                .collect(Collectors.toSet());
    }
}
