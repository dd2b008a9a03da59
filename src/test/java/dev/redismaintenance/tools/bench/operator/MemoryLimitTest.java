package dev.redismaintenance.tools.bench.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.tools.image.Options;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryLimitTest {
    @Test
    void java_gets_the_options_of_the_image_and_the_limit_from_the_values(@TempDir Path directory) throws IOException {
        Path values = Files.writeString(
                directory.resolve("values.yaml"), "resources: { requests: { memory: 64Mi }, limits: { memory: 1Gi } }");
        assertEquals(Options.JAVA + " -XX:MaxRAM=1024m", JavaOptions.within(MemoryLimit.of(values)));
    }
}
