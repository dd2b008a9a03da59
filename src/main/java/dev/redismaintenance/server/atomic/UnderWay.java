package dev.redismaintenance.server.atomic;

import dev.redismaintenance.cluster.slots.SlotJob;
import dev.redismaintenance.server.SlotWork.Order;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Which atomic orders does this operator have at work? For any number of threads. */
public final class UnderWay {
    /** With the bytes of the job that each copies just now. */
    private final Map<Order, Long> orders = new ConcurrentHashMap<>();

    public void begins(Order order) {
        orders.put(order, 0L);
    }

    /** @return how much the others are copying to the same target meanwhile; of two that ask at the same time none is overlooked */
    long copies(Order order, long bytes) {
        orders.put(order, bytes);
        return orders.entrySet().stream().filter(e -> !e.getKey().equals(order) && e.getKey().transfer().to().equals(order.transfer().to()))
                .mapToLong(Map.Entry::getValue).sum();
    }

    void copied(Order order) {
        orders.put(order, 0L);
    }

    public void ended(Order order) {
        orders.remove(order);
    }

    /** Is it a job of another order than this? */
    boolean ofAnother(SlotJob job, Order than) {
        return orders.keySet().stream().anyMatch(order -> order != than && order.transfer().to().equals(job.target())
                && job.slots().minus(order.transfer().slots()).isEmpty());
    }
}
