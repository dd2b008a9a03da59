package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.protection.ProtectionReason;
import dev.redismaintenance.operator.report.EventReason;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.repair.RepairReason;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Is the page of gates, conditions, reasons, events and steps what the enums say? */
class ReasonsDocTest {
    private static final Path PAGE = Path.of("docs/reference/reasons.md");

    @Test
    void the_page_of_gates_conditions_reasons_events_and_steps_is_current() throws Exception {
        GeneratedDocs.check(PAGE, String.join("\n",
                "# Safety checks, conditions, reasons, events and steps",
                "",
                "Generated from the code. The sentences are those of the status. A *worker* is a Kubernetes Node.",
                "[Troubleshooting](../troubleshooting.md) says where to start.",
                "",
                "## Gates",
                "The safety checks. The result of each is in `status.gates`; `spec.overrideGates` takes these names.",
                "",
                table("gate", "passes when the answer is yes", GateName.values(), GateName::question, g -> Optional.of(g.fix())),
                "## Conditions",
                "The meaning of `True` in `status.conditions`.",
                "",
                GeneratedDocs.table("condition", "True means", EnumSentences.of(ConditionType.class)),
                "## Reasons of `Ready`",
                "`kubectl get rnm` prints them as the phase. `Stalled=True` has the same reason when manual action is required.",
                "A message gives one next step, and this table has the other ways out. To set a field of an automatic maintenance, "
                        + "patch the",
                "NodeMaintenance of its worker or pod: `kubectl patch rnm NAME -n NAMESPACE --type=merge -p "
                        + "'{\"spec\":{\"demoteNode\":false}}'`.",
                "The last column says what the webhook [protects](holds.md#what-is-held) by holding a pod for this reason.",
                "",
                reasons(),
                "## Reasons of the other conditions",
                "",
                table("reason", "meaning", Finding.values(), Finding::sentence, Finding::fix),
                "## Reasons of a ProtectedCluster",
                "A [cluster](../protection.md) whose drain would be held has the [reason of that maintenance](#reasons-of-ready) instead.",
                "",
                table("reason", "meaning", ProtectionReason.values(), r -> "`" + r.status() + "`: " + r.sentence(), ProtectionReason::fix),
                "## Reasons of a repair",
                "The field `status.repair.reason` of a ProtectedCluster says how the [repair of its placement](../placement.md) stands.",
                "",
                table("reason", "meaning", RepairReason.values(), RepairReason::sentence, RepairReason::fix),
                "## Events",
                "Each new phase is an event with the name of its reason: `Warning` if manual action is required (`Stalled=True`),",
                "otherwise `Normal`.",
                "There are also:",
                "",
                events(),
                "## Steps",
                "What the operator does, one step at a time. Each is logged with its reason, and can be interrupted and repeated.",
                "",
                GeneratedDocs.table("step", "what it does", EnumSentences.of(Step.Kind.class, Enum::name, Step.Kind::sentence))));
    }

    private static String reasons() {
        return Arrays.stream(Reason.values()).sorted(Comparator.comparing(Enum::name))
                .map(r -> "| `" + r.name() + "` | " + GeneratedDocs.cell(r.sentence()) + " | " + GeneratedDocs.cell(r.fix().orElse(""))
                        + " | " + r.hold().name().toLowerCase(Locale.ROOT) + " |\n")
                .collect(Collectors.joining("", "| reason | meaning | what to do | hold |\n|---|---|---|---|\n", ""));
    }

    private static String events() {
        return Arrays.stream(EventReason.values())
                .map(e -> "| `" + e.name() + "` | " + e.type() + " | " + e.condition().map(c -> "`" + c + "`").orElse("") + " | " + GeneratedDocs.cell(e.sentence()) + " |\n")
                .collect(Collectors.joining("", "| event | type | condition | meaning |\n|---|---|---|---|\n", ""));
    }

    @Test
    void the_description_of_a_condition_names_every_type() throws Exception {
        String description = Condition.class.getDeclaredField("type").getAnnotation(JsonPropertyDescription.class).value();
        String all = Arrays.stream(ConditionType.values()).map(Enum::name).collect(Collectors.joining(", ")).replaceFirst(", (\\w+)$", " or $1");
        assertEquals("Type of the condition: " + all + ".", description);
    }

    /** Sorts the rows by name, because readers look a name up. */
    private static <E extends Enum<E>> String table(String first, String second, E[] all, Function<E, String> sentence,
                                                    Function<E, Optional<String>> fix) {
        return Arrays.stream(all).sorted(Comparator.comparing(Enum::name))
                .map(e -> "| `" + e.name() + "` | " + GeneratedDocs.cell(sentence.apply(e)) + " | "
                        + GeneratedDocs.cell(fix.apply(e).orElse("")) + " |\n")
                .collect(Collectors.joining("", "| " + first + " | " + second + " | what to do |\n|---|---|---|\n", ""));
    }
}
