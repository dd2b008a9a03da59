package dev.redismaintenance.plan.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class IgnoredPodsTest {
    @Test
    void the_names_are_read_back_from_the_middle_of_a_message() {
        String message = "cache-0 is in maintenance" + IgnoredPods.text(List.of("web-1", "cache-6"))
                + "; cache-7 was not checked";
        assertEquals(List.of("cache-6", "web-1"), IgnoredPods.in(message));
    }

    @Test
    void only_the_named_pods_of_a_long_list_count() {
        List<String> pods = IntStream.range(10, 25).mapToObj(i -> "pod-" + i).toList();
        assertEquals(pods.subList(0, 10), IgnoredPods.in(IgnoredPods.text(pods)));
        assertEquals(List.of(), IgnoredPods.in("cache-0 is in maintenance" + IgnoredPods.text(List.of())));
    }
}
