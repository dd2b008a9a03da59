package dev.redismaintenance.tools.bench;

import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.slots.Inventory;
import dev.redismaintenance.cluster.slots.Transfer;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.FixedValkey;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import dev.redismaintenance.server.SlotWork;
import dev.redismaintenance.server.client.JedisServers;
import dev.redismaintenance.tools.bench.Stage.Seat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/** The operator's own work on slots, as many transfers at once as {@code maxConcurrentMoves} says; the counting before it is part of the time. */
final class OurMove implements Contender {
    private final int atOnce;
    private final SlotWork work = FixedValkey.slotWork();
    private final Servers servers = new JedisServers();

    private record Part(Seat from, Seat to, SlotRanges slots) {
    }

    OurMove(int atOnce) {
        this.atOnce = atOnce;
    }

    @Override
    public String name() {
        return atOnce == 1 ? "ours" : "ours-" + atOnce;
    }

    @Override
    public void warmUp(Stage stage) throws Exception {
        out(stage);
        back(stage);
    }

    @Override
    public Duration out(Stage stage) throws Exception {
        long begin = System.nanoTime();
        Inventory inventory = count(new Part(stage.x(), stage.a(), Stage.ALL_OF_X)).get(0);
        Duration counting = Duration.ofNanos(System.nanoTime() - begin);
        give(stage, true);
        run(() -> move(stage, new Part(stage.x(), stage.a(), Stage.TO_A), inventory),
                () -> move(stage, new Part(stage.x(), stage.b(), Stage.TO_B), inventory));
        give(stage, false);
        return counting;
    }

    @Override
    public Duration back(Stage stage) throws Exception {
        long begin = System.nanoTime();
        Part fromA = new Part(stage.a(), stage.x(), Stage.TO_A);
        Part fromB = new Part(stage.b(), stage.x(), Stage.TO_B);
        List<Inventory> inventories = count(fromA, fromB);
        Duration counting = Duration.ofNanos(System.nanoTime() - begin);
        give(stage, true);
        run(() -> move(stage, fromA, inventories.get(0)), () -> move(stage, fromB, inventories.get(1)));
        give(stage, false);
        return counting;
    }

    /** Before slots move maintenance changes these settings of servers that have them, and puts them back afterwards. */
    private void give(Stage stage, boolean ours) throws ServerException {
        if (HandAtomic.knownTo(stage)) {
            for (Seat seat : stage.primaries()) {
                servers.set(seat.endpoint(), Setting.HANDOVER_BYTES, ours ? Setting.given(Setting.HANDOVER_BYTES) : "0");
                servers.set(seat.endpoint(), Setting.PAST_MIGRATIONS, ours ? Setting.given(Setting.PAST_MIGRATIONS) : "1000");
            }
        }
    }

    private interface Moving {
        void run() throws ServerException;
    }

    /** As the operator does it: so many at once. */
    private void run(Moving... moves) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(atOnce);
        try {
            List<Future<Void>> all = new ArrayList<>();
            for (Moving one : moves) {
                all.add(pool.submit(() -> {
                    one.run();
                    return null;
                }));
            }
            for (Future<Void> one : all) {
                one.get();
            }
        } finally {
            pool.shutdown();
        }
    }

    /** What is to be moved of these parts, side by side as the operator counts. */
    private List<Inventory> count(Part... parts) throws Exception {
        ExecutorService pool = Executors.newFixedThreadPool(parts.length);
        try {
            List<Future<Inventory>> all = new ArrayList<>();
            for (Part part : parts) {
                all.add(pool.submit(() -> work.count(part.from().endpoint(), part.from().id(), part.slots(), new Untold())));
            }
            List<Inventory> inventories = new ArrayList<>();
            for (Future<Inventory> one : all) {
                inventories.add(one.get());
            }
            return inventories;
        } finally {
            pool.shutdown();
        }
    }

    private void move(Stage stage, Part part, Inventory inventory) throws ServerException {
        List<Endpoint> witnesses = stage.primaries().stream().filter(seat -> !seat.equals(part.from()) && !seat.equals(part.to()))
                .map(Seat::endpoint).toList();
        Transfer transfer = new Transfer(part.from().id(), part.to().id(), part.slots());
        work.move(Values.order(transfer, part.from().endpoint(), part.to().endpoint(), witnesses,
                Optional.of(inventory)), new Untold());
    }

    /** Never stops the work and wants to know nothing: the clock tells enough. */
    private static final class Untold implements SlotWork.Listener {
        @Override
        public boolean stopped() {
            return false;
        }

        @Override
        public void moved(SlotRanges slots, long keys, long bytes) {
        }
    }
}
