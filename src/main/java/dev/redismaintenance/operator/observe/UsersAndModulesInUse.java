package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.node.UserAndModuleUsage;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out which ACL users and modules the clients of a primary use. After a slot migration, those clients would fail
 * on a node that lacks them. A client list can be megabytes long, so only primaries that may have to give up slots are
 * queried, and only if another node lacks one of their users or modules.
 */
final class UsersAndModulesInUse {
    private UsersAndModulesInUse() {}

    /**
     * @param unsettled false once the NodeMaintenance is Ready. Only the node in maintenance is then queried, because
     *     it has to give up slots again if a failover has made it a primary
     */
    static Situation addTo(Situation s, Servers servers, Map<NodeId, Endpoint> endpoints, boolean unsettled) {
        if (s.slots().moving()) {
            return s;
        }
        ClusterView view = s.view();
        for (Member source : sources(s, unsettled)) {
            UserAndModuleUsage asked =
                    missingElsewhere(s.view(), source.profile().orElseThrow());
            if (!asked.isEmpty()) {
                UserAndModuleUsage usage = read(servers, endpoints.get(source.id()), asked);
                view = view.withReport(
                        source.id(), report -> report.with(report.profile().with(usage)));
            }
        }
        return s.with(view);
    }

    /**
     * Returns the primaries that may have to give up slots. The other primaries on the same worker are included,
     * because the operator simulates their maintenances with the same data.
     */
    private static List<Member> sources(Situation s, boolean unsettled) {
        Stream<Member> others = unsettled && s.target().isPresent()
                ? Stream.concat(
                        s.machineOfTarget().stream().flatMap(id -> s.view().member(id).stream()),
                        s.ownersOfShard().stream())
                : Stream.empty();
        return Stream.concat(s.target().stream(), others)
                .filter(m -> m.voter() && m.reachable())
                .distinct()
                .toList();
    }

    private static UserAndModuleUsage missingElsewhere(ClusterView view, ServerProfile source) {
        return new UserAndModuleUsage(
                source.denied().contains(OptionalPermission.CLIENT_LIST)
                        ? Set.of()
                        : onAny(view, source::usersMissingOn),
                source.denied().contains(OptionalPermission.COMMAND_LIST)
                        ? Set.of()
                        : onAny(view, source::modulesMissingOn));
    }

    private static Set<String> onAny(ClusterView view, Function<ServerProfile, Set<String>> missing) {
        return view.all().stream()
                .flatMap(m -> m.profile().stream())
                .flatMap(other -> missing.apply(other).stream())
                .collect(Collectors.toSet());
    }

    private static UserAndModuleUsage read(Servers servers, Endpoint server, UserAndModuleUsage asked) {
        try {
            return servers.usage(server, asked);
        } catch (ServerException e) {
            // The permission for this query is optional, so a refusal is no error. If the Redis user may not run ACL
            // DRYRUN, the operator learns only here that the permission is missing.
            return e.kind() == ServerException.Kind.NotPermitted
                    ? UserAndModuleUsage.NONE
                    : new UserAndModuleUsage(asked.users(), asked.modules(), Optional.of(e.getMessage()));
        }
    }
}
