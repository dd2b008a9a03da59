package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Which of the words that may be a server's password did it take last time? That one is tried first: a server counts and logs each login
 * that fails, and somebody may be watching that. Only where a password is taken without its blanks is remembered, not the password.
 */
final class AcceptedPasswords {
    /** Addresses of pods that are gone stay; they are few, and forgotten all at once. */
    private static final int MOST = 10_000;

    private static final Set<String> WITHOUT_BLANKS = ConcurrentHashMap.newKeySet();

    private AcceptedPasswords() {}

    static List<String> inOrder(Endpoint server) {
        List<String> passwords = server.settings().passwords();
        return passwords.size() > 1 && WITHOUT_BLANKS.contains(server.toString())
                ? List.of(passwords.get(1), passwords.get(0))
                : passwords;
    }

    static void note(Endpoint server, String taken) {
        if (server.settings().password().map(taken::equals).orElse(true)) {
            WITHOUT_BLANKS.remove(server.toString());
            return;
        }
        if (WITHOUT_BLANKS.size() >= MOST) {
            WITHOUT_BLANKS.clear();
        }
        WITHOUT_BLANKS.add(server.toString());
    }
}
