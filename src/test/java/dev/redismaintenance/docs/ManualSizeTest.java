package dev.redismaintenance.docs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps the manual short enough to be read. The reference and the benchmarks are for look-up, so they do not count. */
class ManualSizeTest {
    private static final int MOST_PAGES = 24;
    private static final int MOST_WORDS = 22_000;
    /** Counts as {@code wc -w} does, so that a writer can check a page without this test. */
    private static final Pattern WORD = Pattern.compile("\\S+");

    @Test
    void the_manual_has_at_most_24_pages_and_22000_words() throws IOException {
        Map<Path, Long> words = new TreeMap<>();
        try (Stream<Path> docs = Files.list(Path.of("docs"))) {
            Stream<Path> top = Stream.of("README.md", "CONTRIBUTING.md", "SECURITY.md", "CHANGELOG.md")
                    .map(Path::of);
            for (Path page : Stream.concat(top, docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .toList()) {
                words.put(page, WORD.matcher(Files.readString(page)).results().count());
            }
        }
        long total = words.values().stream().mapToLong(Long::longValue).sum();

        assertTrue(words.size() <= MOST_PAGES, words.size() + " pages: " + words.keySet());
        assertTrue(total <= MOST_WORDS, total + " words: " + words);
    }
}
