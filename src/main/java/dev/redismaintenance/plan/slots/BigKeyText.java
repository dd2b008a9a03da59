package dev.redismaintenance.plan.slots;

import dev.redismaintenance.cluster.slots.BigKey;
import dev.redismaintenance.cluster.text.Bytes;

/** A big key in a person's words: where it is, what it is, and for how long it blocks. Its name is nobody's business. */
public final class BigKeyText {
    private BigKeyText() {
    }

    public static String of(BigKey key) {
        return "slot " + key.slot() + ": a " + key.type() + " of " + Bytes.text(key.bytes()) + ", about " + key.blocks().toMillis() + " ms";
    }
}
