package dev.redismaintenance.tools.e2e;

import java.nio.file.Path;
import java.util.List;

/**
 * A block of shell commands on a {@link TutorialPage}, and the output that the page shows for it.
 *
 * @param line the number of the line at which the block's fence opens
 */
record CommandBlock(Path page, int line, String commands, OutputRule rule, List<String> shown) {
    String place() {
        return page + ":" + line;
    }
}
