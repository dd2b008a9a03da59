package dev.redismaintenance.tools.e2e;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the shell command that a message of the operator recommends, as a user would paste it. */
final class Advice {
    private static final Pattern START =
            Pattern.compile("for pod in |(if )?kubectl (exec|patch|label|rollout undo|get secret|delete pdb) ");

    /**
     * Finds the end of a command in a message. A command ends with the message, or at a full stop that follows a blank,
     * a quote, the end of a loop or the namespace.
     */
    private static final Pattern END = Pattern.compile("(?<= |'|; done|" + Kube.NAMESPACE + ")\\. [A-Z]|$");

    private Advice() {}

    static void follow(String message) {
        Matcher start = START.matcher(message);
        Polling.require(start.find(), "the message has no command: " + message);
        String rest = message.substring(start.start());
        Cli.say("# %s", message);
        Cli.shown("bash", "-ec", END.split(rest, 2)[0]);
    }
}
