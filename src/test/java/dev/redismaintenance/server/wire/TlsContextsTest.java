package dev.redismaintenance.server.wire;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.redismaintenance.server.Certificates;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.ServerException;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class TlsContextsTest {
    private final Certificates certificates = new Certificates("test authority");
    private final Certificates.Pair client = certificates.issue("client.example", "EC");
    private final String authority = certificates.authority();
    private final TlsContexts contexts = new TlsContexts();

    private SSLContext context(String ca, Certificates.Pair pair, String serverName) throws ServerException {
        return contexts.of(new ConnectionSettings.Tls(
                Optional.of(ca), Optional.of(pair.cert()), Optional.of(pair.key()), Optional.of(serverName)));
    }

    @Test
    void connections_with_the_same_settings_share_a_context() throws ServerException {
        assertSame(context(authority, client, "cache"), context(authority, client, "cache"));
    }

    @Test
    void no_session_is_resumed_under_another_authority_key_or_name() throws ServerException {
        SSLContext first = context(authority, client, "cache");

        assertNotSame(first, context(new Certificates("other authority").authority(), client, "cache"));
        assertNotSame(first, context(authority, certificates.issue("other.example", "EC"), "cache"));
        assertNotSame(first, context(authority, client, "queue"));
    }
}
