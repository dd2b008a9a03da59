package dev.redismaintenance.operator.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.Role;
import dev.redismaintenance.cluster.SlotRanges;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Replication;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.Probe;
import dev.redismaintenance.memory.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A pod is written as {@code NAME} or {@code NAME/STATEFULSET}. The pod with the number n has the IP 10.0.0.n. */
class UnlistedPodsTest {
    private static final String PODS = "10.0.0.";
    private static final String ELSEWHERE = "192.0.2.";
    private static final String ONE_SET = "cache-0/cache cache-1/cache cache-2/cache";

    private final List<Probe> probes = new ArrayList<>();
    private final Map<String, Set<NodeId>> recorded = new HashMap<>();

    @ParameterizedTest
    @CsvSource({
        ONE_SET + ", cache-3/cache, true",
        ONE_SET + ", web-0/cache, false",
        ONE_SET + ", cache-web-0/cache-web, false",
        ONE_SET + ", cache-exporter-x7k2p/cache, false",
        "db-leader-0/db-leader db-follower-0/db-follower, db-leader-1/db-leader, true",
        "db-shard-0-0/db-shard-0 db-shard-1-0/db-shard-1, db-shard-2-0/db-shard-2, true",
        "db-shard-0-0/db-shard-0 db-shard-1-0/db-shard-1, db-web-0/db-web, false",
        "east-0/east west-0/west, web-0/web, false",
        "node-1-5d4f8-abcde node-2-77c9b-fghij, node-3-6b6d5-klmno, true",
        "node-1-5d4f8-abcde node-2-77c9b-fghij, web-6b6d5-klmno, false"
    })
    void an_empty_server_may_join_only_if_the_name_of_its_pod_fits(String members, String empty, boolean accepted) {
        cluster(members, PODS);
        answer(empty, 9, 9, PODS, List.of());
        assertEquals(accepted ? Set.of() : Set.of(empty.split("/")[0]), unlisted());
    }

    @ParameterizedTest
    @CsvSource({"spare-0, 4, true", "spare-0, 1, false", "spare-0, 7, false", "other-0, 4, false"})
    void an_empty_spare_may_return_if_its_recorded_node_is_listed_and_lost(String pod, int node, boolean accepted) {
        answer("cache-0/cache", 1, 1, PODS, rows(4, PODS));
        answer("cache-1/cache", 2, 2, PODS, rows(4, PODS));
        answer("spare-0/spare", 9, 9, PODS, List.of());
        recorded.put(pod, Set.of(row(node, PODS, "master").id()));
        assertEquals(accepted ? Set.of() : Set.of("spare-0"), unlisted());
    }

    @Test
    void a_pod_of_any_name_is_a_member_if_the_cluster_lists_it() {
        cluster(ONE_SET + " extra", PODS);
        assertEquals(Set.of(), unlisted());
    }

    @Test
    void a_pod_of_any_name_is_a_member_if_the_cluster_announces_other_addresses_and_has_contact_with_its_node() {
        cluster(ONE_SET + " extra", ELSEWHERE);
        assertEquals(Set.of(), unlisted());
    }

    @Test
    void a_second_pod_with_a_node_id_is_left_out_also_if_the_cluster_announces_other_addresses() {
        cluster(ONE_SET, ELSEWHERE);
        answer("web-0/cache", 9, 1, PODS, rows(3, ELSEWHERE));
        assertEquals(Set.of("web-0"), unlisted());
    }

    @Test
    void two_pods_that_list_each_other_gain_no_place_in_a_cluster() {
        cluster(ONE_SET, PODS);
        answer("web-0/web", 4, 4, PODS, rows(5, PODS));
        answer("web-1/web", 5, 5, PODS, rows(5, PODS));
        assertEquals(Set.of("web-0", "web-1"), unlisted());
    }

    @Test
    void a_single_server_that_answers_is_enough_to_reject_a_pod() {
        answer("cache-0/cache", 1, 1, PODS, rows(3, PODS));
        answer("web-0/web", 4, 4, PODS, rows(4, PODS));
        assertEquals(Set.of("web-0"), unlisted());
    }

    @Test
    void a_pod_that_lists_itself_in_a_second_line_does_not_make_the_real_node_a_copy() {
        cluster(ONE_SET, ELSEWHERE);
        NodeRow second = row(1, PODS + 9, "master");
        probes.add(probe("web-0/web", 9, List.of(second, row(1, PODS + 9, "myself"), second)));
        assertEquals(Map.of(), SharedNodeIds.among(probes));
    }

    private Set<String> unlisted() {
        Set<String> found = UnlistedPods.among(probes, recorded).keySet();
        assertEquals(
                found,
                UnlistedPods.among(probes.reversed(), recorded).keySet(),
                "the order of the answers does not matter");
        return found;
    }

    private void cluster(String members, String network) {
        String[] pods = members.split(" ");
        for (int n = 1; n <= pods.length; n++) {
            answer(pods[n - 1], n, n, network, rows(pods.length, network));
        }
    }

    private static List<NodeRow> rows(int count, String network) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(n -> row(n, network + n, "master"))
                .toList();
    }

    private void answer(String pod, int number, int node, String network, List<NodeRow> listed) {
        NodeRow own = row(node, network + number, "myself");
        probes.add(probe(
                pod,
                number,
                Stream.concat(
                                Stream.of(own),
                                listed.stream().filter(row -> !row.id().equals(own.id())))
                        .toList()));
    }

    private static NodeRow row(int node, String host, String flag) {
        return new NodeRow(
                new NodeId("%040d".formatted(node)),
                new Address(host, 6379),
                Set.of(flag),
                Optional.empty(),
                node,
                true,
                SlotRanges.NONE,
                Set.of(),
                16379,
                "");
    }

    private static Probe probe(String pod, int number, List<NodeRow> rows) {
        String[] names = pod.split("/");
        Optional<Reach.Controller> owner =
                Stream.of(names).skip(1).findFirst().map(set -> new Reach.Controller("StatefulSet", set, true));
        PodFacts facts = new PodFacts(
                names[0],
                "uid",
                Optional.of(PODS + number),
                Optional.empty(),
                Optional.empty(),
                false,
                true,
                true,
                false,
                List.of(),
                Optional.empty(),
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                new Reach(List.of(), owner, Listening.UNSAID),
                Optional.empty());
        return Probe.answered(
                facts,
                Values.nodeReport(
                        "valkey",
                        "9.1.2",
                        "run" + number,
                        true,
                        1,
                        0,
                        false,
                        new Replication(Role.PRIMARY, true, false, 0, 0, 0, 0, List.of()),
                        Values.memory(0, 0, 0),
                        Map.of(),
                        rows));
    }
}
