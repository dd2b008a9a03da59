package dev.redismaintenance.rest;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A Redis or Valkey cluster that can be called: the original has a host name for each cluster, and nothing in its paths names one.
 *
 * @param name         of its Service
 * @param statefulSets of its pods, which are numbered in each: often one, or one for each shard. Their order is part of the nodes' numbers
 */
record Cluster(String name, String namespace, List<String> statefulSets) {
    private static final Pattern ONE = Pattern.compile(
            "([a-z0-9][-a-z0-9]*)=([a-z0-9][-a-z0-9]*)/([a-z0-9][-.a-z0-9]*(?:\\+[a-z0-9][-.a-z0-9]*)*)");
    private static final Pattern UID = Pattern.compile("[1-9][0-9]{0,5}");
    private static final Pattern ORDINAL = Pattern.compile("0|[1-9][0-9]{0,4}");
    /** Numbers that each StatefulSet has for its pods, where there are several. */
    private static final int EACH = 1000;

    /** @param setting {@code NAME=NAMESPACE/STATEFULSET}, with commas between them; several StatefulSets have a plus between them */
    static List<Cluster> read(String setting) {
        return Arrays.stream(setting.split(","))
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .map(Cluster::one)
                .toList();
    }

    private static Cluster one(String text) {
        Matcher m = ONE.matcher(text);
        if (!m.matches()) {
            throw new IllegalArgumentException("redis-maintenance.rest.clusters has '" + text
                    + "', which is not NAME=NAMESPACE/STATEFULSET or NAME=NAMESPACE/STATEFULSET+STATEFULSET");
        }
        return new Cluster(m.group(1), m.group(2), List.of(m.group(3).split("\\+")));
    }

    /** The only one whatever the host is called, as through a tunnel; of several the one whose Service was called. */
    static Optional<Cluster> called(List<Cluster> all, String host) {
        String first = host.replaceFirst("[.:].*", "");
        return all.stream()
                .filter(c -> all.size() == 1 || c.name().equals(first))
                .findFirst();
    }

    /** What its one database is called. */
    String database() {
        return statefulSets.size() == 1 ? statefulSets.get(0) : name;
    }

    /** @param id a node's number, or its pod's name */
    Optional<String> pod(String id) {
        if (!UID.matcher(id).matches()) {
            return Optional.of(id).filter(pod -> uid(pod).isPresent());
        }
        int number = Integer.parseInt(id) - 1;
        int set = statefulSets.size() == 1 ? 0 : number / EACH;
        return set < statefulSets.size()
                ? Optional.of(statefulSets.get(set) + "-" + (number - set * EACH))
                : Optional.empty();
    }

    /**
     * Positive, as clients want it; the same for as long as the pod has its name: its ordinal and one, and in the second StatefulSet a
     * thousand more.
     */
    OptionalInt uid(String pod) {
        int dash = pod.lastIndexOf('-');
        int set = dash < 0 ? -1 : statefulSets.indexOf(pod.substring(0, dash));
        if (set < 0 || !ORDINAL.matcher(pod.substring(dash + 1)).matches()) {
            return OptionalInt.empty();
        }
        int ordinal = Integer.parseInt(pod.substring(dash + 1));
        return statefulSets.size() == 1 || ordinal < EACH
                ? OptionalInt.of(set * EACH + ordinal + 1)
                : OptionalInt.empty();
    }
}
