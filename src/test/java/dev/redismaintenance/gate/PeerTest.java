package dev.redismaintenance.gate;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerTest {
    private static Peer peer(String name, Peer.Is... is) {
        return new Peer(name, "cache-3", Optional.empty(), Optional.empty(), Set.of(is));
    }

    @Test
    void a_drain_without_a_maintenance_is_named_by_its_worker() {
        assertEquals(
                "the drain of worker worker-2",
                peer("worker-2", Peer.Is.LEAVING, Peer.Is.BARE_DRAIN).request());
    }

    @Test
    void a_maintenance_that_is_not_admitted_yet_is_not_called_a_worker() {
        assertEquals("NodeMaintenance cache-3", peer("cache-3", Peer.Is.LEAVING).request());
    }
}
