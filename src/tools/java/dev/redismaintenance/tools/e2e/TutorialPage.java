package dev.redismaintenance.tools.e2e;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Markdown page whose commands a test runs. Each {@code sh} block has commands, and the {@code text} block after it
 * has their output. A comment {@code <!-- e2e: RULE -->} on the line before the commands names an {@link OutputRule}.
 */
record TutorialPage(Path file, String text) {
    private static final Pattern BLOCK =
            Pattern.compile("(?ms)^(?:<!-- e2e: ([^\\n]*) -->\\n)?```sh\\n(.*?)^```\\n(?:\\n```text\\n(.*?)^```\\n)?");
    private static final int RULE = 1;
    private static final int COMMANDS = 2;
    private static final int OUTPUT = 3;

    List<CommandBlock> blocks() {
        return BLOCK.matcher(text).results().map(this::block).toList();
    }

    /** Returns the text with these outputs. A block without an entry stays as it is. */
    String withOutputs(Map<CommandBlock, List<String>> outputs) {
        return BLOCK.matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(Optional.ofNullable(outputs.get(block(match)))
                        .map(lines -> text.substring(match.start(), match.end(COMMANDS)) + "```\n" + fenced(lines))
                        .orElse(match.group())));
    }

    /**
     * Returns this page's command blocks, with those of {@code next} inserted before the last one. The last block
     * deletes the cluster, which the next page still needs.
     */
    List<CommandBlock> blocksContinuedBy(TutorialPage next) {
        List<CommandBlock> blocks = new ArrayList<>(blocks());
        blocks.addAll(blocks.size() - 1, next.blocks());
        return blocks;
    }

    private CommandBlock block(MatchResult match) {
        return new CommandBlock(
                file,
                (int) text.substring(0, match.start(COMMANDS)).lines().count(),
                match.group(COMMANDS),
                Optional.ofNullable(match.group(RULE)).map(OutputRule::parse).orElse(new OutputRule.Whole()),
                Optional.ofNullable(match.group(OUTPUT)).orElse("").lines().toList());
    }

    private static String fenced(List<String> lines) {
        return lines.isEmpty() ? "" : "\n```text\n" + String.join("\n", lines) + "\n```\n";
    }
}
