package dev.redismaintenance.operator.connect;

import dev.redismaintenance.api.AuthSpec;
import dev.redismaintenance.kubernetes.PodFailureHints;
import dev.redismaintenance.kubernetes.PodFailureHints.Login;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Trouble;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import java.util.Optional;

/**
 * Explains why the operator cannot read the server of a pod, and what the user can do. If the pod's status shows a
 * cause, that cause takes priority over guesses about ports and passwords.
 */
public final class ConnectionDiagnosis {
    private static final String DEFAULT_KEY = new AuthSpec().getPasswordKey();

    private ConnectionDiagnosis() {}

    /** Explains a pod whose server does not run. */
    public static Trouble notRunning(String pod, PodFailureHints hints) {
        String waiting = hints.pending().map(why -> ": " + why).orElse("");
        return hints.failing()
                .map(why -> new Trouble(Reason.PodFailing, why))
                .orElseGet(() -> new Trouble(Reason.PodNotRunning, "pod " + pod + " is not running" + waiting));
    }

    /** @param tried the connection settings that failed */
    public static Trouble of(ServerException e, ConnectionChoice tried, PodFailureHints hints) {
        if (e.kind() == Kind.Unreachable && hints.failing().isPresent()) {
            return new Trouble(Reason.PodFailing, hints.failing().get());
        }
        if (PodPasswordLogins.explains(e)) {
            return new Trouble(Reason.AuthenticationFailed, e.getMessage());
        }
        Trouble trouble = tried.trouble(e);
        if (e.turnedAway() || (e.kind() == Kind.TlsMismatch && hints.mesh().isPresent())) {
            // A service mesh is the likely cause, so the message does not suggest other connection settings.
            return new Trouble(trouble.reason(), e.getMessage() + mesh(tried.port(), hints.mesh()));
        }
        if (e.kind() == Kind.TlsMismatch && !tried.hasTls()) {
            return new Trouble(trouble.reason(), e.getMessage() + certificates(tried, hints.tlsSecret()));
        }
        Optional<String> secret = hints.password()
                .filter(login -> e.kind() == Kind.AuthenticationFailed)
                .map(login -> password(login, tried));
        return new Trouble(
                trouble.reason(), secret.map(step -> e.getMessage() + step).orElse(trouble.message()));
    }

    private static String mesh(int port, Optional<String> container) {
        return container
                        .map(name -> ". The pod belongs to a service mesh (container " + name
                                + "), which refuses connections from outside")
                        .orElse(". A service mesh does this with connections from outside")
                + ": add the operator's pod to the mesh, or exclude "
                + "port " + port
                + " from it (Istio: traffic.sidecar.istio.io/excludeInboundPorts; Linkerd: config.linkerd.io/skip-inbound-ports)";
    }

    private static String certificates(ConnectionChoice tried, Optional<String> mounted) {
        String secret = mounted.orElse("SECRET");
        return mounted.map(name ->
                                ". The pod mounts the Secret " + name + ". If that has ca.crt, tls.crt and tls.key, ")
                        .orElse(". To use a SECRET with ca.crt, tls.crt and tls.key, ")
                + tried.toSet("tls", "{caSecretName: " + secret + ", certSecretName: " + secret + "}");
    }

    private static String password(Login login, ConnectionChoice tried) {
        Optional<AuthSpec> configured = Optional.ofNullable(tried.spec().getAuth());
        String key = login.key().orElse(DEFAULT_KEY);
        if (configured
                .filter(auth -> auth.getSecretName().equals(login.secret())
                        && auth.getPasswordKey().equals(key))
                .isPresent()) {
            return ". The pod reads " + login.variable()
                    + " from the same Secret, but only when its container starts. If the Secret has changed since and the "
                    + "clients use its new value, add that to the server. Otherwise name a Secret with the password that they use";
        }
        return ". The pod reads " + login.variable() + " from the Secret " + login.secret()
                + login.key().map(k -> ", key '" + k + "'").orElse("") + ". To use it, "
                + tried.toSet(
                        "auth",
                        "{secretName: " + login.secret() + (key.equals(DEFAULT_KEY) ? "" : ", passwordKey: " + key)
                                + "}");
    }
}
