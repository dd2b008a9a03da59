package dev.redismaintenance.docs;

import dev.redismaintenance.gate.GateName;
import dev.redismaintenance.operator.resource.Finding;
import dev.redismaintenance.plan.Reason;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that the page lists everything that can delay a maintenance, with the cause and the fix from the enums. */
class TroubleshootingDocTest {
    static final Path PAGE = Path.of("docs/troubleshooting.md");

    @Test
    void there_is_a_row_for_each_reason_that_can_delay_a_maintenance() {
        GeneratedDocs.checkPart(
                PAGE, "reasons", table("reason", "cause", Reason.values(), Reason::sentence, Reason::fix));
    }

    @Test
    void there_is_a_row_for_each_safety_check() {
        GeneratedDocs.checkPart(
                PAGE,
                "checks",
                table(
                        "check",
                        "passes when the answer is yes",
                        GateName.values(),
                        GateName::question,
                        gate -> Optional.of(gate.fix())));
    }

    @Test
    void there_is_a_row_for_each_finding_at_which_somebody_should_look() {
        GeneratedDocs.checkPart(
                PAGE, "findings", table("reason", "meaning", Finding.values(), Finding::sentence, Finding::fix));
    }

    /** Returns the link anchor of this constant's row. */
    static String anchor(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    /** Sorts the rows by name, because readers look a name up. */
    private static <E extends Enum<E>> String table(
            String first, String second, E[] all, Function<E, String> sentence, Function<E, Optional<String>> fix) {
        return Arrays.stream(all)
                .filter(e -> fix.apply(e).isPresent())
                .sorted(Comparator.comparing(Enum::name))
                .map(e -> "| <a id=\"" + anchor(e) + "\"></a>`" + e.name() + "` | "
                        + GeneratedDocs.cell(sentence.apply(e)) + " | "
                        + GeneratedDocs.cell(fix.apply(e).orElseThrow()) + " |\n")
                .collect(
                        Collectors.joining("", "| " + first + " | " + second + " | what to do |\n|---|---|---|\n", ""));
    }
}
