package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.OptionalPermission;
import dev.redismaintenance.cluster.node.Profile;
import dev.redismaintenance.cluster.node.Usage;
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
 * Adds to a situation which users and modules are in use. A list of clients can have megabytes. So only a primary that may have to give up
 * slots is asked, and only about what another node lacks.
 */
final class UsersAndModulesInUse {
    private UsersAndModulesInUse() {}

    /** @param unsettled false while the resource has what it asks for; then only a target that was promoted gives up slots */
    static Situation addTo(Situation s, Servers servers, Map<NodeId, Endpoint> endpoints, boolean unsettled) {
        if (s.slots().moving()) {
            return s;
        }
        ClusterView view = s.view();
        for (Member source : sources(s, unsettled)) {
            Usage asked = missingElsewhere(s.view(), source.profile().orElseThrow());
            if (!asked.isEmpty()) {
                Usage usage = read(servers, endpoints.get(source.id()), asked);
                view = view.withReport(
                        source.id(), report -> report.with(report.profile().with(usage)));
            }
        }
        return s.with(view);
    }

    /** The other primaries of the machine count, because their maintenances are rehearsed on this view. */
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

    private static Usage missingElsewhere(ClusterView view, Profile source) {
        return new Usage(
                source.denied().contains(OptionalPermission.CLIENT_LIST)
                        ? Set.of()
                        : onAny(view, source::usersMissingOn),
                source.denied().contains(OptionalPermission.COMMAND_LIST)
                        ? Set.of()
                        : onAny(view, source::modulesMissingOn));
    }

    private static Set<String> onAny(ClusterView view, Function<Profile, Set<String>> missing) {
        return view.all().stream()
                .flatMap(m -> m.profile().stream())
                .flatMap(other -> missing.apply(other).stream())
                .collect(Collectors.toSet());
    }

    private static Usage read(Servers servers, Endpoint server, Usage asked) {
        try {
            return servers.usage(server, asked);
        } catch (ServerException e) {
            // a user that may not ask for its permissions learns only here that it lacks this optional one
            return e.kind() == ServerException.Kind.NotPermitted
                    ? Usage.NONE
                    : new Usage(asked.users(), asked.modules(), Optional.of(e.getMessage()));
        }
    }
}
