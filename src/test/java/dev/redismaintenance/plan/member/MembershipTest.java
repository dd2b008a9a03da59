package dev.redismaintenance.plan.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.Address;
import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.node.NodeRow;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.memory.Flavour;
import dev.redismaintenance.memory.Maintenance;
import dev.redismaintenance.memory.Simulation;
import dev.redismaintenance.memory.Timing;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.memory.Values;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import dev.redismaintenance.plan.replica.Candidates;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which node has to be met, and at which address? */
class MembershipTest {
    private final Simulation simulation = new Simulation(Topology.of(3, 1, 0));
    private final Maintenance maintenance = simulation.ask("m", "cache-4");
    private final NodeId id;

    MembershipTest() {
        simulation.cluster().tick(3);
        id = simulation.cluster().id("cache-4");
    }

    @Test
    void a_node_that_tells_the_ip_of_its_pod_is_left_alone() {
        assertEquals(Optional.empty(), mend(v -> v));
    }

    @Test
    void one_that_tells_another_is_met_at_its_pods() {
        Step.Meet meet = met(v -> v.withReport(id, r -> r.at("10.9.9.9")));
        assertEquals(simulation.cluster().ip("cache-4") + " 6379 16379", meet.host() + " " + meet.port() + " " + meet.busPort());
    }

    @Test
    void a_replica_meets_the_nodes_with_which_it_has_restarted_before_it_takes_over() {
        simulation.step(maintenance);
        NodeId lacksReplica = simulation.cluster().id("cache-3");
        NodeId lackedByReplica = simulation.cluster().id("cache-5");
        Situation seen = simulation.situation(maintenance);
        Situation s = seen.with(seen.view().withReport(lacksReplica, r -> r.finding(id, "10.9.9.8"))
                .withReport(id, r -> r.finding(lackedByReplica, "10.9.9.9")));
        Member primary = s.view().primaryOf(id).orElseThrow();
        Member replica = s.view().member(id).orElseThrow();
        Decision next = Candidates.handOver(s, primary, replica, s.awayWithoutTarget(), primary.id(), Reason.HandingOver, "");
        List<Step.Meet> meetings = ((Step.MeetAll) ((Decision.Act) next).step()).meetings();
        assertEquals(List.of(simulation.cluster().ip("cache-3"), simulation.cluster().ip("cache-5")),
                meetings.stream().map(Step.Meet::host).sorted().toList());
        assertEquals(Optional.empty(), OutdatedNodeAddresses.correct(seen, seen.view().member(id).orElseThrow()));
    }

    @Test
    void a_replica_that_tells_another_is_met_before_it_takes_over() {
        Situation seen = simulation.situation(maintenance);
        Situation s = seen.with(seen.view().withReport(id, r -> r.at("10.9.9.9")));
        Member replica = s.view().member(id).orElseThrow();
        Member primary = s.view().primaryOf(id).orElseThrow();
        Decision next = Candidates.handOver(s, primary, replica, s.awayWithoutTarget(), primary.id(), Reason.HandingOver, "");
        assertEquals(Reason.ReportingAddress, next.reason());
        assertEquals(simulation.cluster().ip("cache-4"), ((Step.Meet) ((Decision.Act) next).step()).host());
    }

    @Test
    void the_other_address_of_its_pod_is_no_other_address() {
        assertEquals(Optional.empty(), mend(v -> v.withReport(id, r -> r.at("fd00::4")).with(id, p -> withIps(p, "fd00::4"))));
    }

    @Test
    void what_is_announced_to_nodes_or_to_clients_only_is_left_alone() {
        assertEquals(Optional.empty(), mend(v -> v.withReport(id, r -> r.at("192.0.2.4").with(Setting.ANNOUNCE_IP, "192.0.2.4"))));
        for (String name : Setting.ANNOUNCE_CLIENT_IPS) {
            assertEquals(Optional.empty(), mend(v -> v.withReport(id, r -> r.at("203.0.113.4").with(name, "203.0.113.4"))));
        }
    }

    @Test
    void one_that_was_reset_is_met_where_it_announces_itself_and_at_its_own_bus_port() {
        Step.Meet meet = met(v -> v.isolated(id).withReport(id, r -> ownRow(r.with(Setting.ANNOUNCE_IP, "192.0.2.4"), new Address("192.0.2.4", 7001), 17_999)));
        assertEquals("192.0.2.4 7001 17999", meet.host() + " " + meet.port() + " " + meet.busPort());
    }

    @Test
    void of_two_kinds_of_addresses_it_is_met_at_the_kind_by_which_the_other_is_known() {
        Step.Meet meet = met(v -> v.isolated(id).with(id, p -> withIps(p, "fd00::4", "10.0.0.4")));
        assertEquals("10.0.0.4", meet.host());
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void one_that_others_have_forgotten_while_its_machine_was_serviced_is_met_by_them(Flavour flavour) {
        Story story = forgotten(flavour);
        story.enters();
        assertTrue(story.steps().contains("cache-4 meets cache-1"), story.steps()::toString);
        story.leaves().isAsBefore();
    }

    @ParameterizedTest
    @EnumSource(Flavour.class)
    void also_on_the_way_out_and_where_nothing_is_to_be_restored(Flavour flavour) {
        forgotten(flavour).leaves().isAsBefore();
        Story skipped = forgotten(flavour);
        skipped.maintenance().skipShardsRestore();
        skipped.leaves();
        assertTrue(skipped.cluster().agreed(), "all know it");
    }

    @Test
    void one_whose_pod_ends_is_left_forgotten() {
        Story story = Story.of(Topology.of(3, 1, 0), Flavour.REDIS_8, Timing.PROMPT, "cache-1").enters();
        story.cluster().kill("cache-1");
        story.tick(8);
        story.cluster().personForgets("cache-1");
        story.cluster().restart("cache-1");
        story.pods().terminating("cache-1");
        assertFalse(story.waits(Reason.WaitingForViews).steps().contains("cache-4 meets cache-1"));
    }

    /** It knows all others, and they ignore it. */
    private static Story forgotten(Flavour flavour) {
        Story story = Story.of(Topology.of(3, 1, 0), flavour, Timing.PROMPT, "cache-1").enters();
        story.pods().delete("cache-1");
        story.tick(8);
        story.cluster().personForgets("cache-1");
        story.pods().recreate("cache-1");
        return story.tick(5);
    }

    private static NodeReport ownRow(NodeReport r, Address address, int busPort) {
        List<NodeRow> rows = r.rows().stream().map(row -> !row.myself() ? row : new NodeRow(row.id(), address, row.flags(), row.primary(), row.configEpoch(), true, row.slots(),
                row.openSlots(), busPort, "")).toList();
        return Values.nodeReport(r.flavour(), r.version(), r.runId(), r.stateOk(), r.currentEpoch(), r.keys(), r.loading(), r.replication(), r.memory(), r.settings(), rows);
    }

    private static PodFacts withIps(PodFacts p, String... ips) {
        return new PodFacts(p.name(), p.uid(), p.ip(), p.kubernetesNode(), p.zone(), p.nodeClosed(), p.running(), p.ready(), p.terminating(), p.volumes(), p.mark(), 0,
                Optional.empty(), InServiceGate.NOT_DECLARED, new Reach(List.of(ips), Optional.empty(), Listening.UNSAID), Optional.empty());
    }

    private Step.Meet met(UnaryOperator<ClusterView> change) {
        Decision decision = mend(change).orElseThrow();
        assertTrue(decision instanceof Decision.Act, decision::toString);
        return (Step.Meet) ((Decision.Act) decision).step();
    }

    private Optional<Decision> mend(UnaryOperator<ClusterView> change) {
        Situation s = simulation.situation(maintenance);
        return Membership.mend(s.with(change.apply(s.view())), id);
    }
}
