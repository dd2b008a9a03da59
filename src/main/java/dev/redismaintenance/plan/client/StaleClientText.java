package dev.redismaintenance.plan.client;

import dev.redismaintenance.cluster.client.ClientConnection;
import dev.redismaintenance.cluster.client.ClientPod;
import dev.redismaintenance.cluster.text.Plural;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Writes a message of bounded length about the clients that keep sending commands to a node without slots. Connections
 * with the same address and client library are named as one client.
 */
public final class StaleClientText {
    private static final int MOST_NAMED = 5;
    private static final String OF_LETTUCE =
            "For Lettuce, enable adaptive and periodic topology refresh; in Spring Boot, set "
                    + "spring.data.redis.lettuce.cluster.refresh.adaptive=true and spring.data.redis.lettuce.cluster.refresh.period=5s"
                    + ". With Lettuce 6, also set validateClusterNodeMembership(false) in ClusterClientOptions";
    private static final String OF_OTHERS =
            "Make the client refresh its slot map after a redirection, or restart it before the pod stops";

    private final List<ClientConnection> clients;

    public StaleClientText(List<ClientConnection> stale) {
        Comparator<ClientConnection> byClient = Comparator.comparing(ClientConnection::host)
                .thenComparing(ClientConnection::library)
                .thenComparing(ClientConnection::version);
        Set<ClientConnection> distinct = new TreeSet<>(byClient);
        stale.stream().sorted(Comparator.comparing(ClientConnection::name)).forEach(distinct::add);
        this.clients = List.copyOf(distinct);
    }

    /** Returns the addresses that the message names. */
    public List<String> hosts() {
        return clients.stream()
                .limit(MOST_NAMED)
                .map(ClientConnection::host)
                .distinct()
                .toList();
    }

    /** Puts the advice before the clients' names, because a Kubernetes event keeps only 1,000 characters. */
    public String message(String pod, Function<String, Optional<ClientPod>> podAt) {
        String advice = clients.stream()
                .map(client -> client.isLettuce() ? OF_LETTUCE : OF_OTHERS)
                .distinct()
                .sorted()
                .collect(Collectors.joining(". "));
        String names = clients.stream()
                .limit(MOST_NAMED)
                .map(client -> describe(client, podAt.apply(client.host())))
                .collect(Collectors.joining("; "));
        return Plural.of(clients.size(), "client") + " kept sending commands to pod " + pod
                + ", which owns no slots, and can fail when that pod stops. " + advice + ". Clients of " + pod
                + ": " + names
                + (clients.size() > MOST_NAMED ? "; and " + (clients.size() - MOST_NAMED) + " more" : "");
    }

    private static String describe(ClientConnection client, Optional<ClientPod> pod) {
        List<String> facts = new ArrayList<>();
        pod.ifPresent(found -> facts.add("pod " + found.namespace() + "/" + found.name()));
        pod.flatMap(ClientPod::workload).ifPresent(facts::add);
        facts.add(client.library().isEmpty() ? "no lib-name" : "lib-name=" + client.library());
        Optional.of(client.version())
                .filter(text -> !text.isEmpty())
                .ifPresent(version -> facts.add("lib-ver=" + version));
        Optional.of(client.name()).filter(text -> !text.isEmpty()).ifPresent(name -> facts.add("name=" + name));
        return client.host() + " (" + String.join(", ", facts) + ")";
    }
}
