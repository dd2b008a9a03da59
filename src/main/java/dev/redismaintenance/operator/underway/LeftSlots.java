package dev.redismaintenance.operator.underway;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.slots.OpenSlot;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Which half-way slots has somebody left lying?
 *
 * <p>Those of which one end holds the same number of keys for {@value #SECONDS} seconds: a tool that moves a slot is done with it in far less, and
 * changes the numbers at both ends. At one of them clients do so too, who make new keys where the slot goes. An end that cannot be asked counts only where
 * neither can. Remembered by this process only; a new one watches anew.
 */
public final class LeftSlots {
    private static final int SECONDS = 30;
    private static final long UNKNOWN = -1;
    private final Map<End, Sighting> sightings = new HashMap<>();

    private record End(OpenSlot open, NodeId node) {
    }

    private record Sighting(long keys, Instant since) {
        boolean known() {
            return keys != UNKNOWN;
        }
    }

    /** Counts a slot's keys on one node. */
    public interface Counter {
        long keys(Endpoint server, int slot) throws ServerException;
    }

    public synchronized SlotRanges look(ClusterView view, SlotRanges ours, Map<NodeId, Endpoint> endpoints,
            Counter counter, Instant now) {
        TreeSet<Integer> left = new TreeSet<>();
        Map<End, Sighting> fresh = new HashMap<>();
        for (OpenSlot open : view.openSlots()) {
            if (ours.contains(open.slot())) {
                continue;
            }
            List<Sighting> ends = new ArrayList<>();
            for (NodeId node : List.of(open.source(), open.target())) {
                End end = new End(open, node);
                long keys = count(endpoints, node, open.slot(), counter);
                Sighting sighting = Optional.ofNullable(sightings.get(end)).filter(s -> s.keys() == keys).orElse(new Sighting(keys, now));
                fresh.put(end, sighting);
                ends.add(sighting);
            }
            boolean blind = ends.stream().noneMatch(Sighting::known);
            if (ends.stream().anyMatch(s -> (blind || s.known()) && !now.isBefore(s.since().plus(Duration.ofSeconds(SECONDS))))) {
                left.add(open.slot());
            }
        }
        // a view in which no server answers shows no slot
        sightings.keySet().removeIf(end -> view.member(end.open().node()).isPresent());
        sightings.putAll(fresh);
        return SlotRanges.of(left);
    }

    private static long count(Map<NodeId, Endpoint> endpoints, NodeId node, int slot, Counter counter) {
        Endpoint endpoint = endpoints.get(node);
        try {
            return endpoint == null ? UNKNOWN : counter.keys(endpoint, slot);
        } catch (ServerException e) {
            // not to be told apart from an end that is gone: nothing comes of it either way
            return UNKNOWN;
        }
    }
}
