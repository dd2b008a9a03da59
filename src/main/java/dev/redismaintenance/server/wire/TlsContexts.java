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
 * Shares one TLS context among the connections that use the same certificates. A new context is expensive: it verifies
 * its key with a signature, and it has no TLS session that could be resumed. This class is thread-safe.
 */
final class TlsContexts {
    /**
     * A context is replaced after this time. Only a new context notices an expired certificate, and a private key that
     * is no longer used should not stay in memory.
     */
    private static final Duration LIFETIME = Duration.ofMinutes(1);

    private final Map<List<Optional<String>>, Made> byFiles = new HashMap<>();

    private record Made(SSLContext context, long at) {}

    synchronized SSLContext of(ConnectionSettings.Tls settings) throws ServerException {
        long now = System.nanoTime();
        byFiles.values().removeIf(made -> now - made.at() > LIFETIME.toNanos());
        // The server name is part of the key, because a resumed TLS session does not verify the name again.
        List<Optional<String>> files =
                List.of(settings.caPem(), settings.certPem(), settings.keyPem(), settings.serverName());
        if (!byFiles.containsKey(files)) {
            byFiles.put(files, new Made(TlsContext.of(settings), now));
        }
        return byFiles.get(files).context();
    }
}
