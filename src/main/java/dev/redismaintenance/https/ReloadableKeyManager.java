package dev.redismaintenance.https;

import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.net.KeyCertOptions;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A TLS key manager whose certificate can be replaced while the HTTPS server runs. {@code updateSSLOptions} of Vert.x
 * 4.5 is no alternative, because it drops the connections that arrive while it loads the new certificate.
 */
public final class ReloadableKeyManager extends X509ExtendedKeyManager {
    /**
     * The newest certificate, followed by the previous certificate. A handshake asks for alias, key and chain in
     * separate calls, so a handshake that began before a replacement still needs the previous certificate.
     */
    private volatile List<Named> entries = List.of();

    private int replacements;

    private record Named(String alias, PrivateKeyEntry entry) {}

    /**
     * Returns the options for an HTTPS server that uses this key manager. Call {@link #replace} with a first
     * certificate before the server listens.
     */
    public HttpServerOptions serverOptions(String host, int port) {
        return new HttpServerOptions()
                .setHost(host)
                .setPort(port)
                .setSsl(true)
                .setKeyCertOptions(KeyCertOptions.wrap(this));
    }

    /** Uses this certificate for new connections. Existing connections stay open. */
    public synchronized void replace(ServerCertificate certificate) throws GeneralSecurityException {
        Named named = new Named("certificate-" + ++replacements, certificate.entry());
        entries = Stream.concat(Stream.of(named), entries.stream().limit(1)).toList();
    }

    @Override
    public String chooseEngineServerAlias(String keyType, Principal[] issuers, SSLEngine engine) {
        return chooseServerAlias(keyType, issuers, null);
    }

    @Override
    public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
        Named newest = entries.get(0);
        return newest.entry().getPrivateKey().getAlgorithm().equals(keyType) ? newest.alias() : null;
    }

    @Override
    public String[] getServerAliases(String keyType, Principal[] issuers) {
        return Stream.ofNullable(chooseServerAlias(keyType, issuers, null)).toArray(String[]::new);
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return Stream.of(entry(alias).getCertificateChain())
                .map(X509Certificate.class::cast)
                .toArray(X509Certificate[]::new);
    }

    @Override
    public PrivateKey getPrivateKey(String alias) {
        return entry(alias).getPrivateKey();
    }

    private PrivateKeyEntry entry(String alias) {
        return entries.stream()
                .filter(named -> named.alias().equals(alias))
                .findFirst()
                .orElseThrow()
                .entry();
    }

    @Override
    public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
        return null;
    }

    @Override
    public String[] getClientAliases(String keyType, Principal[] issuers) {
        return new String[0];
    }
}
