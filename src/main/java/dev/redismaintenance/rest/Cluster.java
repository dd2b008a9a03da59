package dev.redismaintenance.rest;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Redis or Valkey cluster that the API serves. As in Redis Enterprise, the host name selects the cluster, and no path
 * names it.
 *
 * @param name the name of the Service through which clients call the REST API for this cluster
 * @param statefulSets the StatefulSets of the cluster's pods: usually a single StatefulSet, or one for each shard.
 *     Their order determines the uids of the nodes
 */
record Cluster(String name, String namespace, List<String> statefulSets) {
    private static final Pattern ENTRY = Pattern.compile(
            "([a-z0-9][-a-z0-9]*)=([a-z0-9][-a-z0-9]*)/([a-z0-9][-.a-z0-9]*(?:\\+[a-z0-9][-.a-z0-9]*)*)");
    private static final Pattern UID = Pattern.compile("[1-9][0-9]{0,5}");
    private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,4}");
    /** The number of uids reserved for each StatefulSet if there are several. */
    private static final int UIDS_PER_SET = 1000;

    /** Parses {@code NAME=NAMESPACE/STATEFULSET} entries, separated by commas. A plus separates several StatefulSets. */
    static List<Cluster> parseAll(String setting) {
        return Arrays.stream(setting.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .map(Cluster::parse)
                .toList();
    }

    private static Cluster parse(String text) {
        Matcher m = ENTRY.matcher(text);
        if (!m.matches()) {
            throw new IllegalArgumentException("restApi.clusters (REDIS_MAINTENANCE_REST_CLUSTERS) has '" + text
                    + "', which is not NAME=NAMESPACE/STATEFULSET or NAME=NAMESPACE/STATEFULSET+STATEFULSET");
        }
        return new Cluster(m.group(1), m.group(2), List.of(m.group(3).split("\\+")));
    }

    /**
     * Returns the cluster whose Service is named in the Host header. If only one cluster is configured, it matches any
     * host, so that calls through a port-forward work.
     */
    static Optional<Cluster> forHost(List<Cluster> all, String host) {
        String service = host.replaceFirst("[.:].*", "");
        return all.stream()
                .filter(c -> all.size() == 1 || c.name().equals(service))
                .findFirst();
    }

    /** Returns the name of the cluster's only database. */
    String database() {
        return statefulSets.size() == 1 ? statefulSets.get(0) : name;
    }

    /** Returns the name of the pod that the ID refers to. The ID is either a node's uid or the name of its pod. */
    Optional<String> pod(String id) {
        if (!UID.matcher(id).matches()) {
            return Optional.of(id).filter(pod -> uid(pod).isPresent());
        }
        int number = Integer.parseInt(id) - 1;
        int set = statefulSets.size() == 1 ? 0 : number / UIDS_PER_SET;
        return set < statefulSets.size()
                ? Optional.of(statefulSets.get(set) + "-" + (number - set * UIDS_PER_SET))
                : Optional.empty();
    }

    /**
     * Returns the node's uid: the pod's ordinal plus one, plus 1000 for each earlier StatefulSet. Clients require a positive number. The
     * uid is stable because it depends only on the pod's name.
     */
    OptionalInt uid(String pod) {
        int dash = pod.lastIndexOf('-');
        int set = dash < 0 ? -1 : statefulSets.indexOf(pod.substring(0, dash));
        if (set < 0 || !ORDINAL.matcher(pod.substring(dash + 1)).matches()) {
            return OptionalInt.empty();
        }
        int ordinal = Integer.parseInt(pod.substring(dash + 1));
        return statefulSets.size() == 1 || ordinal < UIDS_PER_SET
                ? OptionalInt.of(set * UIDS_PER_SET + ordinal + 1)
                : OptionalInt.empty();
    }
}
