package dev.redismaintenance.tools.e2e;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the commands of a page have printed in one shell.
 *
 * @param printed the output of each block that has started, in order
 * @param stopped why the last started block has failed; empty if all blocks have succeeded
 */
record TutorialRun(Map<CommandBlock, List<String>> printed, Optional<String> stopped) {
    private static final Pattern HARMED_WRITES = Pattern.compile("\\b(failed|lost) [1-9]");

    /** Runs the blocks until a command fails. The script and the outputs replace the files in the directory. */
    static TutorialRun of(String shell, String setup, List<CommandBlock> blocks, Path directory, Duration limit)
            throws IOException, InterruptedException {
        Files.createDirectories(directory);
        try (Stream<Path> earlier = Files.list(directory)) {
            for (Path file : earlier.toList()) {
                Files.delete(file);
            }
        }
        List<String> script = new ArrayList<>(List.of("set -e -o pipefail", setup));
        for (CommandBlock block : blocks) {
            Path output = output(directory, block);
            script.add("echo \"$SECONDS s\" "
                    + quoted(block.place() + " "
                            + block.commands().lines().findFirst().orElse("")));
            script.add("{\n" + block.commands() + "} </dev/null >" + quoted(output.toString()) + " 2>&1");
        }
        Optional<String> stopped = execute(shell, Files.write(directory.resolve("commands.sh"), script), limit);
        Map<CommandBlock, List<String>> printed = new LinkedHashMap<>();
        for (CommandBlock block : blocks) {
            Path output = output(directory, block);
            if (Files.exists(output)) {
                printed.put(
                        block,
                        Files.readString(output)
                                .lines()
                                .map(String::stripTrailing)
                                .toList());
            }
        }
        return new TutorialRun(printed, stopped);
    }

    /** Returns the failures of the run itself, which do not depend on the output that the page shows. */
    List<String> failures() {
        List<String> failures = new ArrayList<>();
        Optional<CommandBlock> last = printed.keySet().stream().reduce((earlier, later) -> later);
        stopped.map(why -> last.map(block -> describe(block, why)).orElse(why)).ifPresent(failures::add);
        printed.keySet().stream()
                .filter(block -> printed.get(block).stream().anyMatch(HARMED_WRITES.asPredicate()))
                .forEach(block -> failures.add(describe(block, "writes have failed or are lost")));
        List<CommandBlock> unchanged = printed.keySet().stream()
                .filter(block -> block.rule() instanceof OutputRule.Unchanged)
                .toList();
        unchanged.stream()
                .filter(block -> !printed.get(block).equals(printed.get(unchanged.get(0))))
                .forEach(block -> failures.add(describe(
                        block,
                        "the output differs from that of " + unchanged.get(0).place())));
        return failures;
    }

    /**
     * Returns the blocks for which the page shows another output than the commands have printed, each with the reason.
     */
    List<String> differences() {
        return printed.keySet().stream()
                .flatMap(block -> difference(block, block.shown()))
                .toList();
    }

    /**
     * Returns the mismatches that remain even after the page is updated with the new output. They occur where the page
     * asks for the line with a certain text, and the commands no longer print that text.
     */
    List<String> differencesAfterWriting() {
        return printed.keySet().stream()
                .flatMap(block -> difference(block, block.rule().select(printed.get(block))))
                .toList();
    }

    /** Returns the lines to show for each block. */
    Map<CommandBlock, List<String>> selected() {
        Map<CommandBlock, List<String>> selected = new LinkedHashMap<>();
        printed.forEach((block, lines) -> selected.put(block, block.rule().select(lines)));
        return selected;
    }

    private Stream<String> difference(CommandBlock block, List<String> shown) {
        return block.rule().difference(shown, printed.get(block)).map(why -> describe(block, why)).stream();
    }

    private String describe(CommandBlock block, String why) {
        return block.place() + ": " + why + ". The commands printed:\n"
                + String.join("\n", printed.get(block)).indent(4);
    }

    private static Optional<String> execute(String shell, Path script, Duration limit)
            throws IOException, InterruptedException {
        Process process =
                new ProcessBuilder(shell, script.toString()).inheritIO().start();
        if (process.waitFor(limit.toMillis(), TimeUnit.MILLISECONDS)) {
            return Optional.of("a command failed with status " + process.exitValue())
                    .filter(why -> process.exitValue() != 0);
        }
        List<ProcessHandle> commands = process.descendants().toList();
        process.destroyForcibly().waitFor();
        commands.forEach(ProcessHandle::destroyForcibly);
        return Optional.of("the commands did not end within " + limit.toSeconds() + " s");
    }

    private static Path output(Path directory, CommandBlock block) {
        return directory.toAbsolutePath().resolve(block.page().getFileName() + "." + block.line() + ".txt");
    }

    private static String quoted(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }
}
