package dev.redismaintenance.server.reply;

import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What does an error reply mean to a person, and which way out does it have? The words are those of Redis 7.0 and 8.0
 * and Valkey 8.1 and 9.1. No message holds the password: a server that does not know AUTH repeats its arguments.
 */
public final class Refusals {
    public static final String UNKNOWN_NODE = "ERR Unknown node";
    private static final int LONGEST = 300;
    private static final Pattern DENIED_COMMAND = Pattern.compile("permissions to run the '([^']+)' command");

    private Refusals() {
    }

    /** Of the reply to one command. */
    public static ServerException of(Endpoint server, Command command, Reply.Failure reply) {
        if (reply.is("NOAUTH")) {
            return new ServerException(Kind.AuthenticationFailed, server + " requires a password, and none is configured: name a Secret "
                    + "under auth in the connection settings");
        }
        if (reply.is("NOPERM") && reply.text().contains("access database")) {
            return new ServerException(Kind.NotPermitted, who(server) + " may only use some databases of " + server + ": grant alldbs");
        }
        if (reply.is("NOPERM")) {
            return notPermitted(server, List.of(deniedCommand(reply.text()).orElse(command.toString())));
        }
        if (reply.is("LOADING")) {
            return new ServerException(Kind.Loading, server + " " + Probe.LOADING + " and answers after that");
        }
        if (reply.text().startsWith("ERR This instance has cluster support disabled")) {
            return new ServerException(Kind.NotClusterMode, server + " runs without cluster mode (cluster-enabled no): it has no slots to "
                    + "move. Name the pod of a server in cluster mode");
        }
        if (reply.unknownCommand()) {
            return new ServerException(Kind.Unsupported, server + " does not know " + command.brief()
                    + ": it is renamed, disabled or not in this version. Remove its rename-command, and use ACL rules to keep others from "
                    + "it");
        }
        if (command.words().get(0).equals("INFO") && reply.text().startsWith("ERR syntax error")) {
            // before 7.0 it takes one section only
            return new ServerException(Kind.Unsupported, server + " is older than Redis 7.0, the oldest supported version: update it, or "
                    + "fail over its shard by hand (CLUSTER FAILOVER on its replica)");
        }
        if (reply.is("DENIED") && reply.text().contains("protected mode")) {
            return new ServerException(Kind.Refused, server + " runs in protected mode and accepts only local connections: set a "
                    + "password, or protected-mode no");
        }
        if (reply.text().startsWith("ERR max number of clients")) {
            return new ServerException(Kind.Refused, server + " has reached its maximum number of clients: raise its maxclients, or close "
                    + "idle connections");
        }
        return new ServerException(Kind.Refused, server + " refuses " + command + ": " + harmless(server, reply.text()));
    }

    /** Of the reply to AUTH. */
    public static ServerException ofAuthentication(Endpoint server, Reply.Failure reply) {
        Optional<String> why = Optional.empty();
        if (reply.is("WRONGPASS")) {
            why = Optional.of("refuses the login of " + server.settings().user().map(u -> "user " + u).orElse("the default user")
                    + ": wrong password, no such user, or the user is off");
        } else if (reply.text().startsWith("ERR AUTH <password> called without any password configured")) {
            why = Optional.of("has no password for the default user, but one is configured. If no server of the cluster has one, remove "
                    + "auth from the connection settings; if they have ACL users, name one there");
        } else if (reply.unknownCommand()) {
            why = Optional.of("does not know AUTH, because it is renamed or disabled, but a password is configured");
        }
        return why.map(words -> new ServerException(Kind.AuthenticationFailed, server + " " + words))
                .orElseGet(() -> of(server, Command.of("AUTH"), reply));
    }

    /** @param commands each as {@code command} or {@code command|subcommand} */
    public static ServerException notPermitted(Endpoint server, List<String> commands) {
        return new ServerException(Kind.NotPermitted, who(server) + " may not run " + String.join(", ", commands) + " on " + server + ": grant +" + String.join(" +", commands));
    }

    private static String who(Endpoint server) {
        return server.settings().user().map(u -> "user " + u).orElse("the Redis user");
    }

    /** The command that a NOPERM or an {@code ACL DRYRUN} names. */
    public static Optional<String> deniedCommand(String text) {
        Matcher m = DENIED_COMMAND.matcher(text);
        return m.find() ? Optional.of(m.group(1)) : Optional.empty();
    }

    /** One line, not too long, without the password. */
    private static String harmless(Endpoint server, String text) {
        String shown = oneLine(text);
        for (String password : server.settings().passwords()) {
            String secret = oneLine(password);
            shown = secret.isEmpty() ? shown : shown.replace(secret, "***");
        }
        return shown.length() > LONGEST ? shown.substring(0, LONGEST) + "..." : shown;
    }

    private static String oneLine(String text) {
        return text.replaceAll("\\s+", " ").strip();
    }

    public static void requireOk(Endpoint server, Command command, Reply reply) throws ServerException {
        if (reply instanceof Reply.Failure failure) {
            throw of(server, command, failure);
        }
        if (!reply.equals(new Reply.Text("OK"))) {
            throw new ServerException(Kind.Refused, server + " answered " + command + " with " + reply);
        }
    }
}
