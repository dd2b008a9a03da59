package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.NodeId;
import dev.redismaintenance.cluster.node.ServerProfile;
import dev.redismaintenance.cluster.view.ClusterView;
import dev.redismaintenance.cluster.view.Member;
import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Assigns a number to each distinct password and CA certificate with which the servers were read. Decisions can then
 * compare the credentials of two servers without seeing any secret.
 */
final class CredentialNumbering {
    private CredentialNumbering() {}

    static ClusterView addTo(ClusterView view, Map<NodeId, Endpoint> endpoints) {
        Map<NodeId, String> passwords = new TreeMap<>();
        Map<NodeId, String> authorities = new TreeMap<>();
        endpoints.forEach((id, server) -> {
            ConnectionSettings settings = server.settings();
            if (view.member(id).filter(Member::reachable).isPresent()) {
                settings.tls().flatMap(ConnectionSettings.Tls::caPem).ifPresent(pem -> authorities.put(id, pem));
                if (settings.user().isEmpty()) {
                    passwords.put(id, settings.password().map(String::strip).orElse(""));
                }
            }
        });
        List<String> allPasswords = passwords.values().stream().distinct().toList();
        List<String> allAuthorities = authorities.values().stream().distinct().toList();
        if (allPasswords.stream().allMatch(String::isEmpty) && allAuthorities.size() < 2) {
            return view;
        }
        return view.withReports(
                view.members().keySet(),
                (id, report) -> report.with(report.profile()
                        .with(new ServerProfile.Credentials(
                                number(passwords.get(id), allPasswords),
                                number(authorities.get(id), allAuthorities),
                                endpoints.containsKey(id)
                                        && endpoints.get(id).settings().fromFile()))));
    }

    /** @param secret the password or CA certificate, or null if it is unknown */
    private static int number(String secret, List<String> all) {
        if (secret == null) {
            return 0;
        }
        return secret.isEmpty() ? ServerProfile.Credentials.NO_PASSWORD : all.indexOf(secret) + 1;
    }
}
