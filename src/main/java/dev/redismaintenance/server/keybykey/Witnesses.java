package dev.redismaintenance.server.keybykey;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.slots.SlotCommands;
import dev.redismaintenance.server.wire.Exchange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Tells the other primaries who owns slots now, so that their clients need not wait for gossip. Behind the move, which does not wait for
 * it: what has gathered is told in one pipeline. No more than a courtesy: the target itself tells everybody with a newer epoch (servers'
 * code), so a witness that is down or refuses is left out.
 */
final class Witnesses implements AutoCloseable {
    private static final SlotRanges END = SlotRanges.NONE;

    private final CompletableFuture<List<Fan>> told = new CompletableFuture<>();
    private final BlockingQueue<SlotRanges> news = new LinkedBlockingQueue<>();
    private final NodeId owner;
    private final Duration timeout;

    Witnesses(List<Endpoint> servers, NodeId owner, Exchange exchange) {
        this.owner = owner;
        this.timeout = exchange.connectTimeout().plus(exchange.readTimeout());
        Thread thread = new Thread(() -> tell(servers, exchange), "slot-witnesses");
        thread.setDaemon(true);
        thread.start();
    }

    void owns(SlotRanges slots) {
        if (!slots.isEmpty()) {
            news.add(slots);
        }
    }

    /** Those that have heard all of it, to be asked until this is closed. Waits a little for them; afterwards they are told nothing more. */
    List<Fan> told() {
        news.add(END);
        try {
            return told.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException late) {
            // its thread closes the lines
        }
        told.complete(List.of());
        return told.join();
    }

    @Override
    public void close() {
        told().forEach(Fan::close);
    }

    private void tell(List<Endpoint> servers, Exchange exchange) {
        List<Fan> lines = new ArrayList<>();
        try {
            for (Endpoint server : servers) {
                try {
                    lines.add(Fan.open(exchange, server, exchange.readTimeout()));
                } catch (ServerException down) {
                    // the others go on telling it
                }
            }
            boolean ended = false;
            while (!ended) {
                List<SlotRanges> all = new ArrayList<>(List.of(news.take()));
                news.drainTo(all);
                ended = all.contains(END);
                List<byte[][]> orders = all.stream().flatMap(s -> s.stream().boxed()).map(s -> SlotCommands.setSlot(s, "NODE", owner)).toList();
                lines.removeIf(line -> !told(line, orders));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (!told.complete(lines)) {
                lines.forEach(Fan::close);
            }
        }
    }

    private static boolean told(Fan line, List<byte[][]> orders) {
        try {
            line.askAll(orders);
            return true;
        } catch (ServerException gone) {
            line.close();
            return false;
        }
    }
}
