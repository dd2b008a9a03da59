package dev.redismaintenance.tools.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TutorialRunTest {
    @TempDir
    Path directory;

    @Test
    void the_blocks_share_one_shell_and_errors_are_output_too() throws Exception {
        TutorialRun run = run(new OutputRule.Whole(), "word='it is'", "echo $word\necho late >&2");
        assertEquals(
                List.of(List.of(), List.of("it is", "late")),
                List.copyOf(run.printed().values()));
        assertEquals(List.of(), run.failures());
        assertBegins("page.md:2: the page shows another output", run.differences());
        assertEquals(List.of(), run.differencesAfterWriting());
    }

    @Test
    void a_failing_command_ends_the_run_even_in_a_pipe() throws Exception {
        TutorialRun run = run(new OutputRule.Whole(), "true", "false | sort\ntrue", "true");
        assertEquals(2, run.printed().size());
        assertBegins("page.md:2: a command failed with status 1", run.failures());
    }

    @Test
    void failed_and_lost_writes_are_failures_whatever_the_page_shows() throws Exception {
        assertBegins(
                "page.md:1: writes have failed",
                run(new OutputRule.Whole(), "echo failed 2 lost 0").failures());
        assertBegins(
                "page.md:1: writes have failed",
                run(new OutputRule.Whole(), "echo failed 0 lost 10").failures());
    }

    @Test
    void roles_that_have_changed_places_are_a_failure() throws Exception {
        TutorialRun run =
                run(new OutputRule.Unchanged(), "echo primary cache-0", "echo primary cache-0", "echo primary cache-4");
        assertBegins("page.md:3: the output differs from that of page.md:1", run.failures());
    }

    @Test
    void an_excerpt_whose_text_is_gone_cannot_be_written() {
        CommandBlock block = block(1, "true", OutputRule.parse("excerpt denied"));
        TutorialRun run = new TutorialRun(Map.of(block, List.of("refused")), Optional.empty());
        assertBegins("page.md:1: no printed line has 'denied'", run.differencesAfterWriting());
    }

    @Test
    void commands_that_do_not_end_are_stopped() throws Exception {
        List<CommandBlock> blocks = List.of(block(1, "sleep 60", new OutputRule.Whole()));
        assertEquals(
                Optional.of("the commands did not end within 1 s"),
                TutorialRun.of("bash", "exec >/dev/null", blocks, directory, Duration.ofSeconds(1))
                        .stopped());
    }

    @Test
    void the_pages_run_only_in_a_temporary_cluster_without_other_stories() {
        assertEquals(
                Optional.empty(),
                TutorialScenario.refusal(List.of(ScenarioKind.QUICKSTART, ScenarioKind.SPARE_NODE), true));
        assertTrue(TutorialScenario.refusal(List.of(ScenarioKind.QUICKSTART), false)
                .isPresent());
        assertTrue(TutorialScenario.refusal(List.of(ScenarioKind.QUICKSTART, ScenarioKind.WEBHOOK), true)
                .isPresent());
    }

    private TutorialRun run(OutputRule rule, String... commands) throws IOException, InterruptedException {
        List<CommandBlock> blocks = IntStream.range(0, commands.length)
                .mapToObj(i -> block(i + 1, commands[i], rule))
                .toList();
        // The shell's progress lines would disturb the test runner, which reads the standard output.
        return TutorialRun.of("bash", "exec >/dev/null", blocks, directory, Duration.ofMinutes(1));
    }

    private static CommandBlock block(int line, String commands, OutputRule rule) {
        return new CommandBlock(Path.of("page.md"), line, commands + "\n", rule, List.of());
    }

    private static void assertBegins(String beginning, List<String> messages) {
        assertEquals(1, messages.size(), messages.toString());
        assertTrue(messages.get(0).startsWith(beginning), messages.get(0));
    }
}
