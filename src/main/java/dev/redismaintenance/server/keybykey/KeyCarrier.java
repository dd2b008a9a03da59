package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.ServerException.Kind;
import dev.redismaintenance.server.slots.BlockingEstimate;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Answers;
import dev.redismaintenance.server.wire.Line;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * Carries the keys of open slots from the source to the target.
 * <ol>
 * <li>One {@code MIGRATE} at a time: it holds the source's main thread, so a second one could only make clients wait for two.</li>
 * <li>A call takes {@link #BYTES}, or one bigger key. It holds the main threads of both servers for about a millisecond. Of a slot that is
 * {@link #SMALL} by the inventory and has not grown since the average key counts: even all of it in one call would be short. Else every key
 * is asked for its bytes.</li>
 * <li>{@code REPLACE}: of a key on both sides the source's copy is the truth, since the source is still the slot's owner.</li>
 * <li>After {@code IOERR} nobody knows which keys arrived. Those that remain are the truth and are sent again at once, so that no copy on
 * the target outlives a key that is deleted meanwhile; after {@link #ATTEMPTS} it is given up, and the slots stay open.</li>
 * <li>A slot is done when the source counts no key in it: new ones cannot come, as it is open.</li>
 * </ol>
 */
final class KeyCarrier {
    /** By {@code MEMORY USAGE}. */
    private static final long BYTES = 64 * 1024;
    /** The servers' own tool lists as many when it is told to hurry. */
    private static final int LISTED = 1000;
    private static final int ATTEMPTS = 5;
    private static final Duration PAUSE = Duration.ofMillis(40);
    private static final int USAGE_AT_ONCE = 300;
    /** Blocks for less than {@link dev.redismaintenance.cluster.slots.BigKey#BOUND} whatever the types in it. */
    private static final long SMALL = Math.min(1 << 20, BlockingEstimate.HARMLESS);

    private final Line source;
    private final Migrate migrate;
    private final Optional<Inventory> inventory;
    /** The keys' own, at both ends. */
    private int database;

    /** @param inventory with bytes asked of every key of the only database, or none */
    KeyCarrier(Line source, Migrate migrate, Optional<Inventory> inventory) {
        this.source = source;
        this.migrate = migrate;
        this.inventory = inventory;
    }

    /**
     * Returns when the source has none left in these slots of the database.
     *
     * @param selected the database that is selected
     * @param open     slots that are open
     */
    void carry(int selected, SlotRanges open) throws ServerException {
        this.database = selected;
        for (Map.Entry<Integer, Long> slot : SlotCommands.count(source, open).entrySet()) {
            carry(slot.getKey(), slot.getValue());
        }
    }

    private void carry(int slot, long count) throws ServerException {
        boolean small = small(slot, count);
        long left = count;
        int standing = 0;
        while (left > 0) {
            List<byte[]> keys = Answers.keys(source, SlotCommands.KEYS, source.ask(SlotCommands.keys(slot, LISTED)));
            List<Long> bytes = small ? Collections.nCopies(keys.size(), averageBytes(slot))
                    : SlotCommands.usage(source, keys, USAGE_AT_ONCE);
            for (Batch batch : Batch.of(keys, bytes, BYTES)) {
                send(batch);
            }
            long before = left;
            left = Answers.number(source, SlotCommands.COUNT, source.ask(SlotCommands.count(slot)));
            standing = left < before ? 0 : standing + 1;
            if (standing == ATTEMPTS) {
                throw new ServerException(Kind.Refused, source.server() + " keeps " + left + " keys in slot " + slot + " although MIGRATE has taken all: is it paused (CLIENT PAUSE)?");
            }
        }
    }

    private long averageBytes(int slot) {
        Inventory counted = inventory.orElseThrow();
        return counted.bytes(slot) / Math.max(1, counted.keys(slot));
    }

    /** The inventory counted all its keys, and it has not grown since. */
    private boolean small(int slot, long count) {
        return inventory.filter(i -> count <= i.keys(slot) + i.keys(slot) / 4 && i.bytes(slot) <= SMALL).isPresent();
    }

    private void send(Batch batch) throws ServerException {
        if (batch.keys().isEmpty()) {
            return;
        }
        Duration blocks = batch.blocks();
        for (int attempt = 1; ; attempt++) {
            if (!(source.ask(migrate.words(database, batch.keys(), blocks)) instanceof JedisDataException error)) {
                return;
            }
            String text = String.valueOf(error.getMessage());
            if (attempt == ATTEMPTS || !Migrate.passing(text)) {
                throw migrate.told(text);
            }
            // the source answers its clients and the cluster in between
            LockSupport.parkNanos(PAUSE.multipliedBy((long) attempt * attempt - 1).toNanos());
            // a key that has grown since the inventory needs more time
            blocks = BlockingEstimate.atMost(SlotCommands.usage(source, batch.keys(), USAGE_AT_ONCE).stream().mapToLong(Long::longValue).sum());
        }
    }

    /**
     * What one MIGRATE takes.
     *
     * @param blocks how long it may block
     */
    record Batch(List<byte[]> keys, Duration blocks) {

        /** In their order; a key above the limit goes alone. */
        static List<Batch> of(List<byte[]> keys, List<Long> bytes, long limit) {
            List<Batch> batches = new ArrayList<>();
            int from = 0;
            long sum = 0;
            for (int i = 0; i < keys.size(); i++) {
                if (i > from && sum + bytes.get(i) > limit) {
                    batches.add(new Batch(keys.subList(from, i), BlockingEstimate.atMost(sum)));
                    from = i;
                    sum = 0;
                }
                sum += bytes.get(i);
            }
            batches.add(new Batch(keys.subList(from, keys.size()), BlockingEstimate.atMost(sum)));
            return batches;
        }
    }
}
