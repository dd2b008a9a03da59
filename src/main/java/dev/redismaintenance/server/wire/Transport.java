package dev.redismaintenance.server.wire;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * One connection to a server: is it there, and if not, why? Dials the address and, with TLS, verifies the certificate's chain,
 * and the name when the settings give one: the address of a pod is in no certificate.
 */
final class Transport implements AutoCloseable {
    private static final Pattern IP = Pattern.compile("[0-9.]+|.*:.*");

    private final Endpoint server;
    private final Duration connectTimeout;
    private final Socket raw;
    private final Socket socket;

    private Transport(Endpoint server, Duration connectTimeout, Socket raw, Socket socket) {
        this.server = server;
        this.connectTimeout = connectTimeout;
        this.raw = raw;
        this.socket = socket;
    }

    /** Connects within the time, and shakes hands within the same time again. */
    static Transport open(Endpoint server, TlsContexts contexts, Duration connectTimeout, Duration readTimeout) throws ServerException {
        Optional<ConnectionSettings.Tls> tls = server.settings().tls();
        // made before dialling: a garbled PEM is told whether or not the server is up
        Optional<SSLContext> context = tls.isPresent() ? Optional.of(contexts.of(tls.get())) : Optional.empty();
        List<SNIServerName> name = sni(tls.flatMap(ConnectionSettings.Tls::serverName));
        Optional<String> objection = tls.flatMap(ConnectionSettings.Tls::recipient).flatMap(pod -> pod.objection(server.host()));
        if (objection.isPresent()) {
            throw new ServerException(Kind.Unreachable, server + " is not shown the client certificate, because " + objection.get());
        }
        Socket raw = dial(server, connectTimeout);
        try {
            Socket socket = tls.isPresent() ? secured(raw, server, context.get(), name, connectTimeout) : raw;
            // Anybody can get a public certificate for some name. This follows the handshake, whose errors say more.
            if (tls.filter(ConnectionSettings.Tls::lacksIdentity).isPresent()) {
                Deadline.closeQuietly(raw);
                throw new ServerException(Kind.TlsMismatch, server + " has a certificate of a public authority, and the operator knows no "
                        + "name to expect in it: set tls.serverName in the connection settings");
            }
            socket.setSoTimeout((int) readTimeout.toMillis());
            return new Transport(server, connectTimeout, raw, socket);
        } catch (IOException e) {
            Deadline.closeQuietly(raw);
            throw handshakeFailed(server, connectTimeout, e);
        }
    }

    Endpoint server() {
        return server;
    }

    Socket socket() {
        return socket;
    }

    /** Closes the connection when the time is over. Below TLS, whose polite end could wait for the peer. */
    Deadline deadline(Duration time) {
        return new Deadline(time, raw);
    }

    @Override
    public void close() {
        Deadline.closeQuietly(socket);
        Deadline.closeQuietly(raw);
    }

    /** Closes below TLS, which never waits for the peer. */
    void abort() {
        Deadline.closeQuietly(raw);
    }

    /**
     * Why did the connection end before all answers were there?
     *
     * @param late the deadline had passed
     */
    ServerException ended(IOException why, boolean late) {
        if (late || ServerException.causes(why).anyMatch(SocketTimeoutException.class::isInstance)) {
            return unreachable(server, "accepted the connection and did not answer in time", why);
        }
        if (toldByTls(why)) {
            return tlsFailed(server, why);
        }
        if (server.settings().tls().isEmpty() && Language.isTls(server, connectTimeout)) {
            return new ServerException(Kind.TlsMismatch, server + " uses TLS, but the operator connected in plain text: set tls in the "
                    + "connection settings", why);
        }
        return unreachable(server, ServerException.HUNG_UP, why);
    }

    private static Socket dial(Endpoint server, Duration timeout) throws ServerException {
        Socket socket = new PatientSocket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(InetAddress.getByName(server.host()), server.port()), (int) timeout.toMillis());
            return socket;
        } catch (SocketTimeoutException e) {
            Deadline.closeQuietly(socket);
            throw unreachable(server, "did not accept a connection within " + timeout.toMillis() + " ms", e);
        } catch (IOException e) {
            Deadline.closeQuietly(socket);
            throw unreachable(server, "cannot be reached: " + e.getMessage(), e);
        }
    }

    /** What the server is told of the name we expect; RFC 6066 allows no addresses there. */
    private static List<SNIServerName> sni(Optional<String> serverName) throws ServerException {
        try {
            return serverName.filter(name -> !IP.matcher(name).matches()).<List<SNIServerName>>map(name -> List.of(new SNIHostName(name))).orElse(List.of());
        } catch (IllegalArgumentException e) {
            throw new ServerException(Kind.SettingsInvalid,
                    "tls.serverName of the connection settings is not a DNS name: " + serverName.orElse(""), e);
        }
    }

    @SuppressWarnings("try") // the deadline works by being there
    private static SSLSocket secured(Socket raw, Endpoint server, SSLContext context, List<SNIServerName> sni, Duration timeout) throws IOException {
        try (Deadline deadline = new Deadline(timeout, raw)) {
            raw.setSoTimeout((int) timeout.toMillis());
            Optional<String> name = server.settings().tls().flatMap(ConnectionSettings.Tls::serverName);
            SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(raw, name.orElse(server.host()), server.port(), true);
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(sni);
            // HTTPS is the name of the check that compares the certificate with the name given above
            name.ifPresent(given -> parameters.setEndpointIdentificationAlgorithm("HTTPS"));
            socket.setSSLParameters(parameters);
            socket.startHandshake();
            return socket;
        }
    }

    private static ServerException handshakeFailed(Endpoint server, Duration timeout, IOException why) {
        boolean named = why instanceof SSLException && (TlsWords.alert(why).isPresent() || ServerException.causes(why)
                .anyMatch(GeneralSecurityException.class::isInstance));
        if (named) {
            return tlsFailed(server, why);
        }
        if (Language.isPlain(server, timeout)) {
            return new ServerException(Kind.TlsMismatch, server + " uses plain text, but the operator connected with TLS: remove "
                    + "tls from the connection settings, or enable TLS on the server", why);
        }
        return toldByTls(why) ? tlsFailed(server, why)
                : unreachable(server, "did not complete a TLS handshake within " + timeout.toMillis() + " ms", why);
    }

    /** An SSLException that TLS itself gave a reason for; others wrap a connection that went away. */
    private static boolean toldByTls(IOException why) {
        return why instanceof SSLException
                && ServerException.causes(why).noneMatch(c -> c instanceof SocketException || c instanceof EOFException
                || c instanceof SocketTimeoutException);
    }

    private static ServerException tlsFailed(Endpoint server, IOException why) {
        return new ServerException(Kind.TlsMismatch, "TLS with " + server + " failed: " + TlsWords.of(why, server.settings()), why);
    }

    private static ServerException unreachable(Endpoint server, String what, Throwable why) {
        return new ServerException(Kind.Unreachable, server + " " + what, why);
    }
}
