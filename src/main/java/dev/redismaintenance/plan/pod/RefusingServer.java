package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.text.MessageText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Trouble;
import java.util.Optional;
import java.util.Set;

/**
 * Detects a running server that rejects the operator, for example because of a wrong password. The operator can neither
 * keep such a server in its shard nor restore its settings later.
 *
 * <p>A restart resets run-time settings, including users that {@code ACL SETUSER} created. The worker may still be
 * serviced while the other nodes report that the server owns no slot.
 */
public final class RefusingServer {
    /** Reasons for which a server rejects the operator until someone fixes the cause. */
    private static final Set<Reason> REFUSES = Set.of(
            Reason.AuthenticationFailed, Reason.TlsMismatch, Reason.CommandNotPermitted, Reason.ServerUnsupported);

    private RefusingServer() {}

    /** Returns why the server's settings cannot be changed, or empty if the server accepts the operator or is down. */
    public static Optional<Trouble> of(Situation s) {
        boolean runs = s.target().filter(t -> !t.reachable() && !t.failing()).isPresent()
                && s.pod().filter(PodFacts::running).isPresent();
        return s.trouble()
                .filter(why -> runs && s.begun() && REFUSES.contains(why.reason()))
                .map(why -> new Trouble(
                        why.reason(),
                        "the operator has no access to pod "
                                + s.pod().orElseThrow().name() + ": " + explained(s, why)));
    }

    /** A node that owns slots cannot give them up as long as its server refuses the operator. */
    static Optional<Decision> refuses(Situation s) {
        return s.trouble()
                .filter(t -> REFUSES.contains(t.reason())
                        && s.target().filter(Member::reachable).isEmpty())
                .map(t -> Decisions.refuse(t.reason(), explained(s, t)));
    }

    /**
     * Adds a hint if the other nodes accept the same login: this server has then lost the user or the password in a
     * restart.
     */
    static String explained(Situation s, Trouble trouble) {
        long others = s.view().all().stream()
                .filter(m -> m.reachable() && !s.node().equals(Optional.of(m.id())))
                .count();
        if (trouble.reason() != Reason.AuthenticationFailed || others == 0) {
            return trouble.message();
        }
        return MessageText.withNextStep(
                trouble.message(),
                "The other " + (others == 1 ? "node accepts" : others + " nodes accept")
                        + " this login, so a restart has probably lost it. Set it on this server again, and save it (ACL SAVE)");
    }
}
