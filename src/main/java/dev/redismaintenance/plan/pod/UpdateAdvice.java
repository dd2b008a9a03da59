package dev.redismaintenance.plan.pod;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.text.Bytes;
import dev.redismaintenance.cluster.text.ShellText;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.gate.Room;
import dev.redismaintenance.plan.CliCommand;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.replica.BrokenReplicationLink;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Advises the commands that unblock a rolling update which changes the password, the certificate authority or
 * {@code maxmemory}. Updated and outdated servers cannot work together during such an update. The commands give the
 * outdated servers the new value while they run.
 */
final class UpdateAdvice {
    private static final Set<Reason> FOR_MEMORY = Set.of(Reason.InsufficientCapacity, Reason.NoEligibleReplica);
    private static final Set<Reason> WITHOUT_ADVICE = Set.of(Reason.WaitingForTurn, Reason.WaitingForRelease);
    private static final Comparator<Member> BY_START = Comparator.comparing(
            m -> m.pod().flatMap(pod -> pod.reach().started()).orElse(Instant.EPOCH));

    private UpdateAdvice() {}

    static Decision addTo(Decision decision, Situation s) {
        return ClusterBusTlsMismatch.explain(decision, s).orElseGet(() -> withCommands(decision, s));
    }

    private static Decision withCommands(Decision decision, Situation s) {
        // CLUSTER MEET has no effect on a server that the others do not trust, so the step repeats until a person acts
        // (measured on Valkey 9.1). The step is kept, because different authorities can also trust each other.
        if (decision instanceof Decision.Act act && act.step() instanceof Step.Meet) {
            return new Decision.Act(
                    act.step(), act.reason(), authority(s.view()).orElse(act.message()), act.gates());
        }
        // Only the pod that blocks the update shows the advice. The pods that wait behind it do not repeat it.
        if (!decision.holds() || WITHOUT_ADVICE.contains(decision.reason())) {
            return decision;
        }
        Optional<String> memory = s.node()
                .filter(node -> FOR_MEMORY.contains(decision.reason()))
                .flatMap(s.view()::primaryOf)
                .flatMap(primary ->
                        withLowerLimit(s.view(), primary).map(replica -> lowerLimit(s.view(), primary, replica)));
        return memory.or(() -> password(s.view()))
                .or(() -> authority(s.view()))
                .map(decision::saying)
                .orElse(decision);
    }

    /**
     * Returns a replica that cannot take over only because its {@code maxmemory} is lower than the primary's. The
     * primary must be able to evict enough keys to fit into that lower limit.
     */
    static Optional<Member> withLowerLimit(ClusterView view, Member primary) {
        return primary.report().filter(NodeReport::evicts).map(NodeReport::memory).stream()
                .flatMap(memory -> view.replicasOf(primary.id()).stream()
                        .filter(replica -> replica.available() && limit(replica) > 0 && limit(replica) < memory.limit())
                        .filter(replica -> memory.used() - memory.dataset() * memory.evictable() < limit(replica))
                        .filter(replica -> Room.lacksOnlyMaxmemory(replica, primary)))
                .findFirst();
    }

    private static long limit(Member server) {
        return server.report().map(report -> report.memory().limit()).orElse(0L);
    }

    private static String lowerLimit(ClusterView view, Member primary, Member replica) {
        long limit = limit(replica);
        return replica.name() + " cannot take over from " + primary.name() + ", because its maxmemory is only "
                + Bytes.text(limit)
                + ". To keep that limit, set it on the other servers too, which then evict keys: "
                + CliCommand.on(servers(view, m -> limit(m) > limit), "CONFIG SET maxmemory " + limit);
    }

    private static List<Member> servers(ClusterView view, Predicate<Member> which) {
        return view.all().stream()
                .filter(m -> m.reachable() && m.pod().isPresent() && which.test(m))
                .toList();
    }

    private static Optional<String> password(ClusterView view) {
        return view.voters()
                .flatMap(primary -> view.replicasOf(primary.id()).stream()
                        .filter(replica -> BrokenReplicationLink.passwordsDiffer(replica, primary))
                        .flatMap(replica -> Stream.of(replica, primary)))
                .filter(m -> m.pod().isPresent())
                .max(BY_START)
                .map(updated ->
                        updated.name() + " and the other servers cannot replicate, because their passwords differ. "
                                + password(view, updated));
    }

    /**
     * Advises the command that gives the outdated servers the password of the updated server. The password passes
     * through standard input, because the arguments of {@code kubectl exec} appear in the Kubernetes audit log.
     */
    private static String password(ClusterView view, Member updated) {
        int wanted = updated.credentials().password();
        List<Member> outdated = servers(
                view, m -> m.credentials().password() != 0 && m.credentials().password() != wanted);
        if (wanted == ServerProfile.Credentials.NO_PASSWORD) {
            return "Remove the password of the other servers too, which opens them to every client: "
                    + CliCommand.script(
                            outdated,
                            "",
                            true,
                            cli -> cli + " CONFIG SET masterauth \"\" && " + cli + " ACL SETUSER default nopass");
        }
        Reach reach = updated.pod().orElseThrow().reach();
        Optional<String> fromSecret = CliCommand.source(reach)
                .filter(key -> !updated.credentials().fromFile())
                .map(key -> "kubectl get secret " + ShellText.quote(key.secret()) + " -n "
                        + ShellText.quote(reach.container().namespace()) + " -o "
                        + ShellText.quote("jsonpath={.data." + key.key().replace(".", "\\.") + "}")
                        + " | base64 -d");
        boolean open =
                outdated.stream().anyMatch(m -> m.credentials().password() == ServerProfile.Credentials.NO_PASSWORD);
        return "Give the other servers the password of " + updated.name()
                + (fromSecret.isPresent() ? "" : " (as the variable NEW_PASSWORD)")
                + (open
                        ? ". They then refuse new connections without it, so give it to your clients first: "
                        : ". Clients can still use the old one: ")
                + CliCommand.script(
                        outdated,
                        fromSecret.orElse("printf %s \"$NEW_PASSWORD\""),
                        true,
                        cli -> "new=$(cat); [ -n \"$new\" ] && " + cli + " CONFIG SET masterauth \"$new\" && " + cli
                                + " ACL SETUSER default \">$new\"");
    }

    /**
     * Advises reloading the TLS files. The command sets {@code tls-cert-file} to its present value, which makes the
     * server read all its TLS files again ({@code VOLATILE_CONFIG} in config.c).
     */
    private static Optional<String> authority(ClusterView view) {
        // A replica that copies or lags has a working TLS connection, so its primary trusts its certificate.
        Optional<Member> updated = servers(view, m -> m.credentials().authority() != 0).stream()
                .max(BY_START)
                .filter(m -> m.failing() || m.cutOffFromPrimary());
        return updated.map(newest -> servers(view, m -> BrokenReplicationLink.authoritiesDiffer(m, newest)))
                .filter(outdated -> !outdated.isEmpty())
                .map(outdated -> updated.get().name()
                        + " has a new certificate authority, and has not rejoined the cluster. "
                        + (outdated.stream().anyMatch(UpdateAdvice::demandsCertificate)
                                ? keepCertificate(updated.get())
                                : reload(outdated)));
    }

    /**
     * Returns whether the server demands a client certificate. A person cannot reach such a server with redis-cli from
     * its own pod, because the pod's files contain only the new, untrusted certificate by now (measured).
     */
    private static boolean demandsCertificate(Member server) {
        return !server.setting(Setting.TLS_AUTH_CLIENTS).equals(Optional.of("no"));
    }

    private static String keepCertificate(Member updated) {
        return "Put the old certificate back into the Secret, beside both authorities, delete pod " + updated.name()
                + ", and change the certificate after this update";
    }

    private static String reload(List<Member> outdated) {
        return "When the other pods have the new files, load them. Clients then need the new authority, and writes can pause: "
                + CliCommand.script(
                        outdated, "", false, cli -> cli + " CONFIG GET tls-cert-file | xargs " + cli + " CONFIG SET");
    }
}
