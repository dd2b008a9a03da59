package dev.redismaintenance.memory;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Persistence;
import dev.redismaintenance.cluster.node.Saves;
import java.time.Duration;
import java.util.Optional;

/** Simulates the background saves of one server. A save has the slots that the server owned when the save began. */
final class RdbFile {
    private static final int SECONDS = 4;

    private long begun;
    private int age;
    private Optional<SlotRanges> writing = Optional.empty();
    private SlotRanges saved = SlotRanges.NONE;
    private boolean fails;

    void startSave(MemoryNode node) {
        if (writing.isEmpty()) {
            begun++;
            age = 0;
            writing = Optional.of(node.slots());
        }
    }

    void tick(MemoryNode node) {
        if (writing.isEmpty() || ++age < SECONDS) {
            return;
        }
        saved = fails ? saved : writing.get();
        node.persistence = new Persistence(Optional.empty(), false, fails);
        writing = Optional.empty();
    }

    void failing(boolean fail) {
        fails = fail;
    }

    SlotRanges slots() {
        return saved;
    }

    Saves saves() {
        return new Saves(begun, writing.map(slots -> Duration.ofSeconds(age)));
    }
}
