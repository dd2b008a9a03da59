package dev.redismaintenance.cluster.text;

import java.util.regex.Pattern;

/** Writes words of a command that a person pastes into a POSIX shell. */
public final class ShellText {
    private static final Pattern PLAIN = Pattern.compile("[\\w@%+=:,./-]+");

    private ShellText() {}

    /** Returns the text as one word that the shell does not interpret. */
    public static String quote(String text) {
        return PLAIN.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** Returns the command that merges this JSON into the spec of a resource. */
    public static String patch(String namespace, String kind, String name, String spec) {
        return "kubectl patch " + kind + " " + quote(name) + " -n " + quote(namespace) + " --type=merge -p "
                + quote("{\"spec\":" + spec + "}");
    }
}
