package dev.redismaintenance.operator.simulation.world;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A person who knows nothing but the webhook's refusal, and does the first thing that it names. */
public record Administrator(SharedNamespace namespace, Workloads workloads) {
    private static final Pattern COMMAND = Pattern.compile("kubectl (delete|describe) pod (\\S+) -n cache");

    private static final Pattern MEET = Pattern.compile("on (\\S+): CLUSTER MEET (\\S+)");

    /** Returns what was done, or empty if the message names nothing to do. */
    public Optional<String> follow(String heldPod, String refusal) {
        Matcher command = COMMAND.matcher(refusal);
        if (command.find()) {
            if (command.group(1).equals("delete")) {
                namespace.delete(command.group(2));
            } else {
                assertTrue(workloads.repair(command.group(2)), "nothing is wrong with the pod: " + refusal);
            }
            return Optional.of(command.group());
        }
        Matcher meet = MEET.matcher(refusal);
        if (meet.find()) {
            namespace.clusterOf(heldPod).servers.personMeets(meet.group(1), meet.group(2));
            return Optional.of(meet.group());
        }
        if (refusal.contains("ACL SETUSER default")) {
            workloads.acceptNewPassword(heldPod);
            return Optional.of("the new password is accepted");
        }
        if (refusal.toLowerCase(Locale.ROOT).contains("raise maxmemory")) {
            WatchedCluster cluster = namespace.clusterOf(heldPod);
            cluster.topology.pods().forEach(pod -> cluster.servers.memory(pod, 64 << 20, 0));
            return Optional.of("maxmemory is raised");
        }
        return Optional.empty();
    }
}
