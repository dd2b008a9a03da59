package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.Endpoint;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Remembers which servers accept the password only without its surrounding white space. For those servers, the stripped
 * password is tried first, because a server counts and logs every failed login, which can raise alerts. The password
 * itself is not kept.
 */
final class PasswordVariantOrder {
    /** The set is cleared at this size, because the addresses of deleted pods are never removed. */
    private static final int MAX_SERVERS = 10_000;

    private final Set<String> stripped = ConcurrentHashMap.newKeySet();

    List<String> inOrder(Endpoint server) {
        List<String> passwords = server.settings().passwords();
        return passwords.size() > 1 && stripped.contains(server.toString())
                ? List.of(passwords.get(1), passwords.get(0))
                : passwords;
    }

    void remember(Endpoint server, String accepted) {
        if (server.settings().password().map(accepted::equals).orElse(true)) {
            stripped.remove(server.toString());
            return;
        }
        if (stripped.size() >= MAX_SERVERS) {
            stripped.clear();
        }
        stripped.add(server.toString());
    }
}
