package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.CommandsPermitted;

import dev.redismaintenance.cluster.view.Member;
import java.util.stream.Collectors;

/** May the account run every command that will be needed, on every node? Asked with {@code ACL DRYRUN}, so nothing is run. */
final class CommandsPermitted implements Gate {
    @Override
    public Verdict ask(Question question) {
        if (question.denied().isEmpty()) {
            return Verdict.passed(CommandsPermitted, "the Redis user may run all commands that the maintenance needs");
        }
        String lacking = question.denied().entrySet().stream()
                .map(e -> question.now().member(e.getKey()).map(Member::name).orElse(e.getKey().brief()) + " lacks "
                        + e.getValue().stream().map(c -> c.startsWith("~") || c.equals("alldbs") ? c : "+" + c)
                                .collect(Collectors.joining(" ")))
                .sorted().collect(Collectors.joining("; "));
        return Verdict.refused(CommandsPermitted, "the Redis user may not run all commands that the maintenance needs: " + lacking
                + ". Grant them with ACL SETUSER, or name another user in spec.connection.auth");
    }
}
