package dev.redismaintenance.tools.e2e;

import java.util.List;
import java.util.stream.IntStream;

/** The pods of one shard, by name, as the cluster was formed. */
record Shard(String primary, String replica) {

    /**
     * Makes half of each worker's pods primaries, and takes their replicas from the next worker.
     *
     * @param pods the pods of each worker, the same even number everywhere
     */
    static List<Shard> ring(List<List<String>> pods) {
        int half = pods.get(0).size() / 2;
        if (pods.stream().anyMatch(there -> there.size() != 2 * half)) {
            throw new IllegalStateException("the pods are not spread evenly: " + pods);
        }
        return IntStream.range(0, pods.size())
                .boxed()
                .flatMap(worker -> IntStream.range(0, half)
                        .mapToObj(i -> new Shard(
                                pods.get(worker).get(i),
                                pods.get((worker + 1) % pods.size()).get(half + i))))
                .toList();
    }
}
