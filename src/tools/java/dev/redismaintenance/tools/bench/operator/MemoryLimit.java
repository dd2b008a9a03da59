package dev.redismaintenance.tools.bench.operator;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import dev.redismaintenance.chart.Chart;
import dev.redismaintenance.tools.bench.Bar;
import io.fabric8.kubernetes.api.model.Quantity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.OptionalDouble;

/**
 * Holds the memory limit of the operator's container. All parts of the benchmark derive their pass mark for memory from
 * this limit.
 */
record MemoryLimit(long mebibytes) {
    static final long MEBIBYTE = 1 << 20;

    static MemoryLimit ofChart() {
        return of(Chart.DIRECTORY.resolve("values.yaml"));
    }

    static MemoryLimit of(Path values) {
        try {
            String limit = new ObjectMapper(new YAMLFactory())
                    .readTree(values.toFile())
                    .requiredAt("/resources/limits/memory")
                    .asText();
            return new MemoryLimit(new Quantity(limit).getNumericalAmount().longValue() / MEBIBYTE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long bytes() {
        return mebibytes * MEBIBYTE;
    }

    /**
     * Returns the benchmark's requirement that the peak resident memory, in MiB, stays within two thirds of the limit.
     */
    Bar bar(String where, OptionalDouble peak) {
        return new Bar(
                "operator",
                "peak of resident memory " + where + ", MiB of " + mebibytes,
                peak,
                mebibytes * 2 / 3.0,
                false);
    }
}
