package dev.redismaintenance.server;

import java.net.ConnectException;
import java.net.SocketException;
import java.util.Objects;
import java.util.stream.Stream;

/** A server did not do or tell what it was asked to. The message is for a person and holds no secret. */
public final class ServerException extends Exception {
    private static final long serialVersionUID = 1L;

    /** What went wrong, as far as the way out differs. */
    public enum Kind {
        /** No connection, or no answer in time. */
        Unreachable,
        /** Wrong or missing password, unknown user. */
        AuthenticationFailed,
        /** TLS against plain text, or the certificate is not trusted. */
        TlsMismatch,
        /** A certificate or key in the connection settings is garbled, expired or does not fit; no server was asked. */
        SettingsInvalid,
        /** Something answers, in another language than Redis servers speak. */
        NotRedis,
        /** A sentinel answers: it keeps no data. */
        Sentinel,
        /** The server is too old, or without a command that is needed. */
        Unsupported,
        /** The server runs without cluster mode. */
        NotClusterMode,
        /** The account may not run a command; the message names it. */
        NotPermitted,
        /** The server is reading its data from disk. */
        Loading,
        /** The server has no memory left for what it was to take. */
        OutOfMemory,
        /** The server answered with another error. */
        Refused
    }

    public static final String HUNG_UP = "closed the connection before it had answered";
    private static final int DEEPEST = 20;

    private final Kind kind;

    public ServerException(Kind kind, String message) {
        super(message);
        this.kind = kind;
    }

    public ServerException(Kind kind, String message, Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public static ServerException unreadable(Endpoint server, IllegalArgumentException why) {
        return new ServerException(Kind.Refused, server + " gave an answer that cannot be read: " + why.getMessage(), why);
    }

    /** The machine answers, and no process listens at that port. */
    public boolean nothingListens() {
        return causes(this).anyMatch(e -> e instanceof ConnectException && String.valueOf(e.getMessage()).contains("refused"));
    }

    /** The server went away, or sent us away without a word, where an answer was due. */
    public boolean hungUp() {
        return kind == Kind.Unreachable && getMessage().endsWith(HUNG_UP);
    }

    /** It took the connection and closed it before a word: so does a service mesh with who is not in it. */
    public boolean turnedAway() {
        return hungUp() || kind == Kind.Unreachable && causes(this)
                .anyMatch(e -> e instanceof SocketException && String.valueOf(e.getMessage()).contains("reset"));
    }

    /** The failure, what caused it, and so on. */
    public static Stream<Throwable> causes(Throwable e) {
        return Stream.iterate(e, Objects::nonNull, Throwable::getCause).limit(DEEPEST);
    }

    public Kind kind() {
        return kind;
    }

    /** Returns whether the answer shows that the program is no node of a cluster. */
    public boolean noClusterNode() {
        return kind() == Kind.NotClusterMode || kind() == Kind.NotRedis || kind() == Kind.Sentinel;
    }
}
