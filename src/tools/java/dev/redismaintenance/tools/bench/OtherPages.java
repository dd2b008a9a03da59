package dev.redismaintenance.tools.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates the links from the page that {@code make bench} writes to the other benchmark pages in its directory. Each
 * link shows the title of its page.
 */
final class OtherPages {
    private OtherPages() {}

    static String in(Path directory) throws IOException {
        List<Path> pages;
        try (Stream<Path> files = Files.list(directory)) {
            pages = files.filter(file -> file.toString().endsWith(".md") && !file.endsWith("README.md"))
                    .sorted()
                    .toList();
        }
        StringBuilder links = new StringBuilder();
        for (Path page : pages) {
            String name = page.getFileName().toString();
            String title = Files.readString(page)
                    .lines()
                    .filter(line -> line.startsWith("# "))
                    .findFirst()
                    .map(line -> line.substring(2))
                    .orElse(name);
            links.append("- [%s](%s)\n".formatted(title, name));
        }
        return pages.isEmpty() ? "" : "\nOther pages have further measurements:\n\n" + links;
    }
}
