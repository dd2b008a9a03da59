package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Shares a TLS context among the connections with the same certificates. A new one checks its key with a signature, and has no session
 * that a server could resume. Any thread may use it.
 */
final class TlsContexts {
    /** A new context notices a certificate that has expired, and a key that is no longer used leaves the memory. */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final Map<List<Optional<String>>, Made> byFiles = new HashMap<>();

    private record Made(SSLContext context, long at) {}

    synchronized SSLContext of(ConnectionSettings.Tls settings) throws ServerException {
        long now = System.nanoTime();
        byFiles.values().removeIf(made -> now - made.at() > LIFETIME.toNanos());
        // a resumed session is not verified again, so another name needs another context
        List<Optional<String>> files =
                List.of(settings.caPem(), settings.certPem(), settings.keyPem(), settings.serverName());
        if (!byFiles.containsKey(files)) {
            byFiles.put(files, new Made(TlsContext.of(settings), now));
        }
        return byFiles.get(files).context();
    }
}
