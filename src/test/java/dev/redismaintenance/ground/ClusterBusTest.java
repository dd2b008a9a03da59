package dev.redismaintenance.ground;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterBusTest {
    @ParameterizedTest
    @CsvSource({
        "Redis server v=7.0.15, ''",
        "Redis server v=8.8.0, ''",
        "Redis server v=8.10.5, ''",
        "Valkey server v=9.1.0, ''",
        "Redis server v=8.12.0, --cluster-bus-port-protected-mode no",
        "Redis server v=9.0.0, --cluster-bus-port-protected-mode no"
    })
    void only_a_server_that_protects_its_bus_by_default_gets_the_option(String version, String arguments) {
        assertEquals(arguments, String.join(" ", ClusterBus.argumentsFor(version + " sha=00000000:0 bits=64")));
    }
}
