package dev.redismaintenance.ground;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.BufferedReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FreePortTest {

    @Test
    void noOutgoingConnectionCanTakeThePortBeforeTheProgramDoes() throws Exception {
        try (BufferedReader range = Files.newBufferedReader(Path.of("/proc/sys/net/ipv4/ip_local_port_range"))) {
            int firstOfOutgoing = Integer.parseInt(range.readLine().split("\\s+")[0]);
            assertTrue(
                    FreePort.at("127.0.0.1") < firstOfOutgoing,
                    () -> "outgoing connections get ports from " + firstOfOutgoing);
        }
    }

    @Test
    void aPortThatIsChosenAlreadyIsNotChosenAgain() {
        assertTrue(FreePort.at("127.0.0.1", IntStream.range(0, 31_900).toArray()) >= 31_900);
    }

    @Test
    void aPortIsNotFreeWhileSomebodyListensThere() throws Exception {
        try (ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertFalse(FreePort.isFree("127.0.0.1", listening.getLocalPort()));
        }
    }
}
