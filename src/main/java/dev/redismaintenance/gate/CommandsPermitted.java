package dev.redismaintenance.gate;

import static dev.redismaintenance.gate.GateName.CommandsPermitted;

import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.text.Plural;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** May the account run the commands that the change needs? Asked with {@code ACL DRYRUN}, so nothing is run. */
final class CommandsPermitted implements Gate {
    @Override
    public Verdict ask(Question question) {
        if (question.denied().isEmpty()) {
            boolean known = question.now().hasKnownPermissions();
            return Verdict.passed(CommandsPermitted, known ? "the Redis user may run all commands that the maintenance needs"
                    : "the permissions were not checked, because the Redis user may not run ACL DRYRUN. A refused command stops the "
                            + "maintenance");
        }
        Map<String, List<String>> byRules = new TreeMap<>();
        question.denied().forEach((id, commands) -> byRules.computeIfAbsent(rules(commands), none -> new ArrayList<>())
                .add(question.now().nameOf(id)));
        String lacking = byRules.entrySet().stream().map(e -> e.getKey() + " on " + Plural.some(e.getValue()))
                .collect(Collectors.joining(", and "));
        boolean unknown = question.denied().values().stream().anyMatch(some -> some.contains(OptionalPermission.ACL_DRYRUN.right()));
        return Verdict.refused(CommandsPermitted, (unknown ? "slots move only with known permissions, and " : "") + "the Redis user lacks "
                + lacking + ". Grant that where the user is defined, such as its ACL file, "
                + "or name another user in the connection settings");
    }

    private static String rules(List<String> commands) {
        return commands.stream().map(c -> c.startsWith("~") || c.equals("alldbs") ? c : "+" + c).collect(Collectors.joining(" "));
    }
}
