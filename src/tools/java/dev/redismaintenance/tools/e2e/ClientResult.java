package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * What the client libraries experienced in one {@link ClientCase}.
 *
 * @param staleClients the operator's warning about clients that still used the old primary when the maintenance became
 *     Ready (the condition StaleClients)
 */
record ClientResult(ClientCase tried, List<Program> programs, Optional<String> staleClients) {
    /**
     * node-redis closes its connection to a former primary, and rejects a command that still waits on that connection
     * ({@code docs/clients.md}). A maintenance has two handovers, so this can happen twice.
     */
    private static final int TOLERATED_ERRORS_OF_NODE_REDIS = 2;

    /** @param lost the number of acknowledged writes that are missing from the program's list on the server */
    record Program(String library, boolean recommended, Map<String, WorkloadResult> workloads, long lost) {}

    List<String> violations() {
        return programs.stream()
                .filter(program -> tried.fields().isPresent() && isViolation(program))
                .map(program -> tried.text() + ": " + program)
                .toList();
    }

    private static boolean isViolation(Program program) {
        WorkloadResult writes = program.workloads().get("write");
        int tolerated = program.library().startsWith("node-redis") ? TOLERATED_ERRORS_OF_NODE_REDIS : 0;
        return program.lost() > 0 || (program.recommended() && (writes.errors() > tolerated || !writes.recovered()));
    }

    /** Returns one table for each workload, with a column for each case. */
    static String tables(List<ClientResult> results) {
        return results.isEmpty()
                ? ""
                : table(results, "write", "writes") + table(results, "message", "sharded subscription")
                        + table(results, "script", "scripts") + "\nAcknowledged writes that were lost: "
                        + results.stream()
                                .map(r -> r.programs().stream()
                                                .mapToLong(Program::lost)
                                                .sum() + " in `" + r.tried().text() + "`")
                                .collect(Collectors.joining(", "))
                        + ".\n"
                        + results.stream()
                                .flatMap(r -> r.staleClients().stream()
                                        .map(message -> "\n`StaleClients` at `Ready` in `"
                                                + r.tried().text() + "`:\n\n> " + message + "\n"))
                                .collect(Collectors.joining());
    }

    /** Each library has two consecutive programs: first with its defaults, then with the recommended settings. */
    private static String table(List<ClientResult> results, String workload, String title) {
        StringBuilder text = new StringBuilder("\n| " + title + " | settings |");
        results.forEach(
                result -> text.append(" `").append(result.tried().text()).append("` |"));
        text.append("\n|").append(" --- |".repeat(results.size() + 2)).append('\n');
        for (int row = 0; row < results.get(0).programs().size(); row++) {
            Program program = results.get(0).programs().get(row);
            text.append(program.recommended() ? "| | recommended |" : "| " + program.library() + " | defaults |");
            for (ClientResult result : results) {
                text.append(' ')
                        .append(result.programs()
                                .get(row)
                                .workloads()
                                .get(workload)
                                .text())
                        .append(" |");
            }
            text.append('\n');
        }
        return text.toString();
    }
}
