package dev.redismaintenance.cluster.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DataFormatTest {
    private static DataFormat of(String server) {
        String[] parts = server.split(" ");
        return DataFormat.of(parts[0], parts[1]);
    }

    @ParameterizedTest
    @CsvSource({
        "redis 7.0.15, redis 7.0.1, true, true",
        "redis 8.0.6, redis 7.0.15, true, true",
        "redis 7.0.15, redis 8.0.6, false, false",
        "redis 7.4.0, redis 8.0.6, true, false",
        "redis 8.2.0, redis 8.4.1, false, false",
        "valkey 8.1.1, valkey 9.1.2, false, true",
        "valkey 8.0.0, valkey 8.1.1, true, true",
        "valkey 9.0.3, valkey 9.1.2, true, true",
        "valkey 9.1.2, valkey 9.2.0, false, true",
        "valkey 9.1.2, redis 7.2.4, true, true",
        "valkey 9.1.2, redis 7.4.0, false, false",
        "redis 8.0.6, valkey 8.1.1, true, true",
        "redis 7.0.15, valkey 8.1.1, false, false",
        "redis 8.0.6, valkey 9.1.2, false, false",
        "valkey unstable, valkey 9.1.2, true, true"
    })
    void the_versions_decide_whether_a_server_reads_the_keys_and_the_stream_of_another(
            String reader, String writer, boolean reads, boolean canReplicate) {
        assertEquals(reads, of(reader).readsKeysOf(of(writer)));
        assertEquals(canReplicate, of(reader).canReplicate(of(writer)));
    }
}
