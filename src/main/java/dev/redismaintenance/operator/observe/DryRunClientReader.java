package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.client.ClientActivity;
import dev.redismaintenance.cluster.client.ClientTrait;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.operator.memory.ClientListCache;
import dev.redismaintenance.operator.resource.MaintenanceRequest;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.plan.client.ClientAccess;
import dev.redismaintenance.plan.client.ClientEffects;
import dev.redismaintenance.server.ClientFilter;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads the client connections of the servers that a planned maintenance would affect. A dry run uses them to tell the
 * user in advance what the maintenance would mean for those clients.
 */
record DryRunClientReader(Servers servers, ClientListCache listed, MaintenanceRequest resource, Instant now) {
    Situation addTo(Situation s, Map<NodeId, Endpoint> endpoints) {
        if (!resource.dryRun()) {
            return s;
        }
        ClusterView view = s.view();
        for (Member node : ClientEffects.nodes(s)) {
            ClientActivity activity = ClientAccess.activity(node);
            if (activity.hasOtherConnections() && ClientAccess.cannotList(node).isEmpty()) {
                ClientListCache.Listing listing = listed.of(key(node), now, () -> list(endpoints.get(node.id())));
                ClientActivity found = activity.listed(listing.traits(), listing.failure());
                view = view.withReport(
                        node.id(), report -> report.with(report.profile().with(found)));
            }
        }
        return s.with(view);
    }

    private ClientListCache.Key key(Member node) {
        return new ClientListCache.Key(
                resource.uid(),
                resource.state().generation().orElse(0L),
                node.report().orElseThrow().runId());
    }

    private ClientListCache.Listing list(Endpoint server) {
        try {
            return new ClientListCache.Listing(
                    ClientTrait.of(servers.clients(server, new ClientFilter.All())), Optional.empty(), now);
        } catch (ServerException e) {
            return new ClientListCache.Listing(Set.of(), Optional.of(e.getMessage()), now);
        }
    }
}
