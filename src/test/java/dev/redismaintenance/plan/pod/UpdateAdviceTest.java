package dev.redismaintenance.plan.pod;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.Setting;
import dev.redismaintenance.cluster.pod.InServiceGate;
import dev.redismaintenance.cluster.pod.Listening;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.cluster.pod.Reach;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.memory.Topology;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Decisions;
import dev.redismaintenance.plan.Reason;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.Step;
import dev.redismaintenance.plan.Story;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UpdateAdviceTest {
    private final Story story = Story.of(Topology.of(3, 1, 0), "cache-5");
    private final NodeId updated = story.cluster().id("cache-5");
    private final Step meet = new Step.Meet(story.cluster().id("cache-2"), updated, "10.0.0.9", 6379, 16379);
    private final Decision meeting = Decisions.act(meet, Reason.ReportingAddress, "cache-5 announces its old address");

    @ParameterizedTest
    @CsvSource({"no, CONFIG GET tls-cert-file", "yes, 'beside both authorities, delete pod cache-5'"})
    void a_server_with_a_new_authority_is_still_met_while_its_status_names_the_way_out(
            String clientCertificates, String step) {
        story.cluster().cutLink("cache-5", true);

        Decision decision = UpdateAdvice.addTo(meeting, withNewAuthority(clientCertificates));

        assertEquals(meet, assertInstanceOf(Decision.Act.class, decision).step());
        assertTrue(decision.message().startsWith("cache-5 has a new certificate authority"), decision.message());
        assertTrue(decision.message().contains(step), decision.message());
    }

    @Test
    void a_server_that_replicates_with_its_new_authority_gets_no_advice() {
        assertEquals(meeting, UpdateAdvice.addTo(meeting, withNewAuthority("no")));
    }

    @Test
    void a_replica_that_only_lags_with_its_new_authority_gets_no_advice() {
        story.cluster().lag("cache-5", 1L << 30);
        Situation lagging = withNewAuthority("no");

        assertFalse(lagging.view().member(updated).orElseThrow().inSync());
        assertEquals(meeting, UpdateAdvice.addTo(meeting, lagging));
    }

    private Situation withNewAuthority(String clientCertificates) {
        Situation seen = story.tick(3).situation();
        ClusterView view = seen.view()
                .withReports(
                        seen.view().members().keySet(),
                        (id, report) -> report.with(Setting.TLS_AUTH_CLIENTS, clientCertificates)
                                .with(report.profile()
                                        .with(new ServerProfile.Credentials(0, id.equals(updated) ? 2 : 1))));
        return seen.with(view.with(updated, UpdateAdviceTest::startedLast));
    }

    private static PodFacts startedLast(PodFacts pod) {
        Optional<Instant> started = Optional.of(Instant.EPOCH.plusSeconds(60));
        return new PodFacts(
                pod.name(),
                pod.uid(),
                pod.ip(),
                pod.kubernetesNode(),
                pod.zone(),
                false,
                true,
                true,
                false,
                pod.volumes(),
                pod.mark(),
                0,
                Optional.empty(),
                InServiceGate.NOT_DECLARED,
                new Reach(List.of(), Optional.empty(), Listening.UNSAID, false, started, Optional.empty()),
                Optional.empty());
    }
}
