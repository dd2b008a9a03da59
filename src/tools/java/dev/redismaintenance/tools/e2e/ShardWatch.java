package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Notices each shard whose two pods are gone at the same time. A pod is gone from its deletion until its successor is
 * ready.
 */
final class ShardWatch implements ResourceEventHandler<Pod> {
    private final List<Shard> shards;
    private final Set<String> absent = new HashSet<>();
    private final Set<Shard> gone = new HashSet<>();

    ShardWatch(List<Shard> shards) {
        this.shards = shards;
    }

    synchronized int shardsGone() {
        return gone.size();
    }

    @Override
    public void onAdd(Pod pod) {
        note(pod.getMetadata().getName(), ScaleServers.ready(pod));
    }

    @Override
    public void onUpdate(Pod before, Pod pod) {
        onAdd(pod);
    }

    @Override
    public void onDelete(Pod pod, boolean finalStateUnknown) {
        note(pod.getMetadata().getName(), false);
    }

    synchronized void note(String pod, boolean ready) {
        if (ready) {
            absent.remove(pod);
        } else {
            absent.add(pod);
        }
        shards.stream()
                .filter(shard -> absent.contains(shard.primary()) && absent.contains(shard.replica()))
                .forEach(gone::add);
    }
}
