package dev.redismaintenance.operator.simulation.generator;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionStatus;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.resource.ConditionList;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks {@link Rule#MESSAGES_ARE_CLEAR} for each refusal of the webhook, and for each maintenance that is not ready. */
record MessagesAreClear(CaseRun run, WebhookAnswerLog refusals) implements Oracle {

    /**
     * The most characters that an operator message may have, apart from its commands. The aim is 300, and the rest is
     * room for additions such as a warning about deleting the pod.
     */
    private static final int LONGEST = 350;

    /** Matches a shell command in an operator message, up to " . " or the end of the message. */
    private static final Pattern SHELL_COMMAND = Pattern.compile("(for pod in |kubectl |printf %s).*?( \\. |$)");

    private static final Pattern SERVER_COMMAND = Pattern.compile(
            "(on \\S+: )?CLUSTER (MEET \\S+ \\d+|(FORGET|REPLICATE) [0-9a-f]{40}|FAILOVER \\w+ on \\S+)|ACL SETUSER .*");

    /** Such a message is a report, which has to list every difference from the snapshot. */
    private static final Pattern DIFFERENCES =
            Pattern.compile("not as recorded: |differs from the snapshot|Left in place: ");

    private static final Pattern QUOTED_STATUS = Pattern.compile("NodeMaintenance \\S+ (is stalled|reports) ");

    @Override
    public void afterSecond() {
        Stream<String> statuses = run.maintenances().stream()
                .flatMap(maintenance -> ConditionList.find(maintenance, ConditionType.Ready).stream())
                .filter(ready -> ready.getStatus() == ConditionStatus.False)
                .filter(ready -> !DIFFERENCES.matcher(ready.getMessage()).find())
                .map(Condition::getMessage);
        Stream.concat(refusals.held().stream().map(WebhookAnswerLog.Held::message), statuses)
                .forEach(message -> fault(message)
                        .ifPresent(fault -> run.findings.violated(Rule.MESSAGES_ARE_CLEAR, fault + ": " + message)));
    }

    private static Optional<String> fault(String message) {
        if (message.length() > LONGEST && withoutCommands(message).length() > LONGEST) {
            return Optional.of("the message has " + withoutCommands(message).length() + " characters");
        }
        if (Stream.of(GateName.values()).anyMatch(gate -> message.contains(gate + ":"))) {
            return Optional.of("the message names a safety check before the cause");
        }
        return Optional.of("the message quotes another status")
                .filter(fault -> QUOTED_STATUS.matcher(message).find());
    }

    private static String withoutCommands(String message) {
        return SERVER_COMMAND
                .matcher(SHELL_COMMAND.matcher(message).replaceAll(""))
                .replaceAll("");
    }
}
