package dev.redismaintenance.server.reply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.redismaintenance.cluster.node.NodeRow;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that a line of CLUSTER NODES is parsed once, and never confused with another line. */
class ParsedLineCacheTest {
    private final AtomicInteger read = new AtomicInteger();
    private final ParsedLineCache lines = new ParsedLineCache(line -> {
        read.incrementAndGet();
        return ClusterNodesText.row(line);
    });

    private static String line(int node, String flags, String heard, String rest) {
        return String.format(
                "%08x%032x 10.0.0.%d:6379@16379 %s - %s %s", node * 0x9E3779B1, node, node % 250, flags, heard, rest);
    }

    private NodeRow row(String line) {
        return lines.row("a line before\n" + line + "\na line after", 14, 14 + line.length());
    }

    @Test
    void lines_that_differ_only_in_ping_and_pong_are_parsed_once() {
        NodeRow first = row(line(1, "master", "0 1700000000000", "3 connected 0-99"));
        assertSame(first, row(line(1, "master", "17 1800000000001", "3 connected 0-99")));
        assertEquals(1, read.get());
    }

    @Test
    void a_line_that_differs_in_anything_else_is_another_one() {
        NodeRow first = row(line(1, "master", "0 1", "3 connected 0-99"));
        for (String other : List.of(
                line(1, "myself,master", "0 1", "3 connected 0-99"),
                line(1, "master", "0 1", "4 connected 0-99"),
                line(1, "master", "0 1", "3 disconnected 0-99"),
                line(1, "master", "0 1", "3 connected 0-98"),
                line(1, "master", "0 1", "3 connected"),
                line(2, "master", "0 1", "3 connected 0-99"))) {
            assertNotSame(first, row(other));
            assertEquals(ClusterNodesText.row(other), row(other));
        }
    }

    @Test
    void nearly_all_lines_of_a_thousand_nodes_stay_cached() {
        List<String> all = IntStream.range(0, 1000)
                .mapToObj(i -> line(i, "master", "0 1", "3 connected 0-99"))
                .toList();
        all.forEach(this::row);
        read.set(0);
        all.forEach(this::row);
        assertEquals(0, read.get() / 10, "fewer than ten of a thousand");
    }
}
