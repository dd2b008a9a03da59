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
 * Gives TLS a certificate that can be replaced at any moment. {@code updateSSLOptions} of Vert.x 4.5 cannot do that: it drops the
 * connections that arrive while it loads the new certificate.
 */
public final class ServerKeys extends X509ExtendedKeyManager {
    /** The newest comes first. The one before stays, because a handshake asks for alias, key and chain in separate calls. */
    private volatile List<Named> entries = List.of();

    private int replacements;

    private record Named(String alias, PrivateKeyEntry entry) {}

    /** Returns the options of an HTTPS server with these keys. It may listen once {@link #replace} has given it a certificate. */
    public HttpServerOptions serverOptions(String host, int port) {
        return new HttpServerOptions()
                .setHost(host)
                .setPort(port)
                .setSsl(true)
                .setKeyCertOptions(KeyCertOptions.wrap(this));
    }

    /** New connections get this certificate, and open ones stay open. */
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
