package dev.redismaintenance.operator.loop;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.Mark;
import dev.redismaintenance.cluster.text.TimeText;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.ClientMemory;
import dev.redismaintenance.operator.resource.ProgressReader;
import dev.redismaintenance.operator.resource.ProgressRecord;
import dev.redismaintenance.plan.Decision;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.client.ClientAccess;
import dev.redismaintenance.plan.client.ClientWait;
import dev.redismaintenance.plan.client.StaleClientSearch;
import dev.redismaintenance.plan.client.StaleClientText;
import dev.redismaintenance.plan.client.StaleClients;
import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for stale clients, which still send commands to a node in maintenance although the node owns no slots. It
 * delays the release of the pod if the maintenance is configured to wait for such clients.
 *
 * @param clock gives the time of each listing of the clients. The start of the pass would be too early, because the
 *     observation can take seconds
 * @param defaultWait the longest wait for a NodeMaintenance without {@code waitForClientsSeconds}
 */
record StaleClientFinder(Kubernetes kubernetes, Servers servers, Clock clock, Duration defaultWait) {
    private static final Logger LOG = LoggerFactory.getLogger(StaleClientFinder.class);

    /** Returns the plan with what is known about stale clients, and with the time of the next check. */
    PodPlan check(MaintenanceInPass r, PodPlan plan) {
        Situation s = plan.situation();
        ClientMemory memory = r.memory().clients();
        boolean gaveUpSlots = r.request().wants()
                && !r.request().dryRun()
                && s.begun()
                && !s.hasLeft()
                && s.target().filter(Member::voter).isEmpty();
        Optional<Member> node = s.target().filter(target -> gaveUpSlots && target.reachable());
        Optional<String> obstacle = node.flatMap(ClientAccess::cannotList);
        if (node.isEmpty() || obstacle.isPresent()) {
            memory.setSearch(Optional.empty());
            StaleClients otherwise = gaveUpSlots ? new StaleClients.Unchanged() : new StaleClients.NotSought();
            return plan.with(
                    obstacle.<StaleClients>map(StaleClients.NotChecked::new).orElse(otherwise), Optional.empty());
        }
        StaleClients found = search(
                r,
                node.get(),
                plan.seen().orElseThrow().endpoints().get(node.get().id()));
        StaleClientSearch search = memory.search().orElseThrow();
        Instant next = search.nextCheck(ClientAccess.activity(node.get()));
        ClientWait wait = waitOf(r, s);
        Optional<Decision> withheld = wait.instead(plan.decision(), node.get(), search, clock.instant());
        return withheld.map(plan::with)
                .orElse(plan)
                .with(
                        found,
                        Optional.of(withheld.isPresent() && wait.deadline().isBefore(next) ? wait.deadline() : next));
    }

    private StaleClients search(MaintenanceInPass r, Member node, Endpoint server) {
        ClientMemory memory = r.memory().clients();
        NodeReport report = node.report().orElseThrow();
        Instant now = clock.instant();
        StaleClientSearch search = memory.search()
                .filter(known -> known.runId().equals(report.runId()))
                .orElseGet(() -> StaleClientSearch.begin(report, now));
        memory.setSearch(Optional.of(search));
        if (now.isBefore(search.nextCheck(ClientAccess.activity(node)))) {
            return new StaleClients.Unchanged();
        }
        try {
            search = search.needsList(report)
                    ? search.after(
                            report, servers.clients(server, new ClientFilter.RejectedCommand()), now, clock.instant())
                    : search.unchanged(now);
        } catch (ServerException e) {
            memory.setSearch(Optional.of(search.unchanged(clock.instant())));
            return new StaleClients.NotChecked(e.getMessage());
        }
        memory.setSearch(Optional.of(search));
        if (search.stale().isEmpty()) {
            return search.isQuietFor(StaleClientSearch.REMEMBERED)
                    ? new StaleClients.None()
                    : new StaleClients.Unchanged();
        }
        StaleClientText text = new StaleClientText(search.stale());
        memory.pods().keySet().retainAll(text.hosts());
        text.hosts().forEach(host -> memory.pods().computeIfAbsent(host, address -> podAt(r, address)));
        return new StaleClients.Found(text.message(node.name(), memory.pods()::get));
    }

    /**
     * A server can list any address as its client. So only the log names a pod of another namespace, which the readers
     * of the status may have no right to see.
     */
    private Optional<ClientPod> podAt(MaintenanceInPass r, String host) {
        String namespace = r.namespace().name();
        try {
            Optional<ClientPod> found = kubernetes.podAt(namespace, host);
            Optional<ClientPod> foreign = found.filter(pod -> !pod.namespace().equals(namespace));
            foreign.ifPresent(pod -> LOG.info(
                    "the stale client at {} is pod {}/{} of {}",
                    host,
                    pod.namespace(),
                    pod.name(),
                    pod.workload().orElse("no controller")));
            return foreign.isPresent() ? Optional.empty() : found;
        } catch (KubernetesException e) {
            LOG.warn("the pod of the client at {} is not known: {}", host, e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the wait for clients. Its start comes from the stored progress, so that the wait does not begin anew when
     * the operator restarts.
     */
    private ClientWait waitOf(MaintenanceInPass r, Situation s) {
        NodeMaintenance resource = r.resource();
        Duration limit = Optional.ofNullable(resource.getSpec().getWaitForClientsSeconds())
                .map(Duration::ofSeconds)
                .orElse(defaultWait);
        ProgressRecord progress = ProgressReader.record(resource);
        Instant slotsGone = progress.get(ProgressRecord.Text.SLOTLESS).stream()
                .flatMap(time -> Stream.concat(Stream.of(time), s.mark().flatMap(Mark::time).stream()))
                .filter(TimeText::isTime)
                .map(Instant::parse)
                .max(Comparator.naturalOrder())
                .orElse(r.now());
        boolean alreadyReported = progress.stage().servesNothing();
        return new ClientWait(
                limit,
                slotsGone,
                alreadyReported || s.mark().filter(Mark::drainable).isPresent());
    }
}
