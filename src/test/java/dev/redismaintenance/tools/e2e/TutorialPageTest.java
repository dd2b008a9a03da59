package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TutorialPageTest {
    private static final Path FILE = Path.of("page.md");
    private static final TutorialPage PAGE = new TutorialPage(FILE, """
            ```sh
            one
            ```

            ```
            not run
            ```

            <!-- e2e: unchanged -->
            ```sh
            two $x
            three
            ```

            ```text
            old
            ```

            The end.
            """);

    @Test
    void each_sh_block_has_its_line_its_rule_and_the_output_after_it() {
        assertEquals(
                List.of(
                        new CommandBlock(FILE, 1, "one\n", new OutputRule.Whole(), List.of()),
                        new CommandBlock(FILE, 10, "two $x\nthree\n", new OutputRule.Unchanged(), List.of("old"))),
                PAGE.blocks());
    }

    @Test
    void writing_changes_only_the_outputs() {
        List<CommandBlock> blocks = PAGE.blocks();
        assertEquals(PAGE.text(), PAGE.withOutputs(Map.of()));
        assertEquals(PAGE.text().replace("old", "$1 new"), PAGE.withOutputs(Map.of(blocks.get(1), List.of("$1 new"))));
        assertEquals(
                PAGE.text()
                        .replace("one\n```\n", "one\n```\n\n```text\nnew\n```\n")
                        .replace("\n```text\nold\n```\n", ""),
                PAGE.withOutputs(Map.of(blocks.get(0), List.of("new"), blocks.get(1), List.of())));
    }

    @Test
    void another_page_runs_before_the_last_block() {
        TutorialPage next = new TutorialPage(Path.of("next.md"), "```sh\nnext\n```\n");
        assertEquals(
                List.of("page.md:1", "next.md:1", "page.md:10"),
                PAGE.blocksContinuedBy(next).stream().map(CommandBlock::place).toList());
    }

    @Test
    void every_output_and_every_rule_of_the_real_pages_belongs_to_a_block() throws IOException {
        for (Path file : List.of(TutorialScenario.QUICKSTART, TutorialScenario.SPARE_NODE)) {
            TutorialPage page = new TutorialPage(file, Files.readString(file));
            assertFalse(page.blocks().isEmpty(), file.toString());
            assertEquals(
                    page.text().lines().filter("```text"::equals).count(),
                    page.blocks().stream()
                            .filter(block -> !block.shown().isEmpty())
                            .count(),
                    file.toString());
            assertEquals(
                    page.text()
                            .lines()
                            .filter(line -> line.startsWith("<!-- e2e"))
                            .count(),
                    page.blocks().stream()
                            .filter(block -> !(block.rule() instanceof OutputRule.Whole))
                            .count(),
                    file.toString());
        }
    }
}
