package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.plan.Situation;
import dev.redismaintenance.server.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Numbers the passwords with which the servers were read, so that decisions can compare them without seeing one. */
final class PasswordSurvey {
    private PasswordSurvey() {}

    static Situation addTo(Situation s, Map<NodeId, Endpoint> endpoints) {
        Map<NodeId, Optional<String>> passwords = new TreeMap<>();
        endpoints.forEach((id, server) -> {
            if (s.view().member(id).filter(Member::reachable).isPresent()
                    && server.settings().user().isEmpty()) {
                passwords.put(id, server.settings().password().map(String::strip));
            }
        });
        List<Optional<String>> distinct = passwords.values().stream().distinct().toList();
        if (distinct.size() < 2) {
            return s;
        }
        return s.with(s.view()
                .withReports(
                        passwords.keySet(),
                        (id, report) ->
                                report.with(report.profile().withPassword(distinct.indexOf(passwords.get(id)) + 1))));
    }
}
