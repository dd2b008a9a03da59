package dev.redismaintenance.tools.e2e;

import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The pods of one shard, by name, as the cluster was formed. */
record Shard(String primary, String replica) {

    /**
     * Makes half of each worker's pods primaries, and takes their replicas from the next worker.
     *
     * @param pods the pods of each worker; all workers have the same even number of pods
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

    /** Takes the replica of each primary from the same worker, which is the worst placement. */
    static List<Shard> together(List<List<String>> pods) {
        return pods.stream().flatMap(there -> ring(List.of(there)).stream()).toList();
    }

    /**
     * Pairs the pods into shards as {@link #ring} does, but makes the last pod the primary of the first shard. A
     * rolling update stops that pod first.
     */
    static List<Shard> ringFromLast(List<Pod> pods) {
        String last = pods.get(pods.size() - 1).getMetadata().getName();
        return ring(pods.stream()
                .collect(Collectors.groupingBy(
                        pod -> pod.getSpec().getNodeName(),
                        Collectors.mapping(pod -> pod.getMetadata().getName(), Collectors.toList())))
                .values()
                .stream()
                .map(there -> there.stream().sorted(Comparator.reverseOrder()).toList())
                .sorted(Comparator.comparing(there -> !there.contains(last)))
                .toList());
    }
}
