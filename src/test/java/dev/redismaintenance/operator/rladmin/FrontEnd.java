package dev.redismaintenance.operator.rladmin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.rest.Curl;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.awaitility.Awaitility;

/**
 * Lets a test use the kubectl plugin and the REST API in the same way. Both implementations take a request in the
 * syntax of rladmin, and wait until the request has ended.
 */
sealed interface FrontEnd {
    /** @param words what follows {@code rladmin node} */
    Outcome request(List<String> words) throws Exception;

    /** Returns one line for each node, with its number, pod, role, state and whether it is in maintenance. */
    List<String> nodes() throws Exception;

    List<String> snapshots(String node) throws Exception;

    /** @param text the output, for the message of a failed assertion */
    record Outcome(boolean done, String text) {}

    record Plugin(Rladmin rladmin) implements FrontEnd {
        @Override
        public Outcome request(List<String> words) throws Exception {
            List<String> line = new ArrayList<>(List.of("node"));
            line.addAll(words);
            Rladmin.Result result = rladmin.run(line.toArray(String[]::new));
            return new Outcome(result.status() == 0, result.out() + result.err());
        }

        @Override
        public List<String> nodes() throws Exception {
            return rladmin.run("status", "nodes").lines().stream()
                    .skip(2)
                    .map(line -> line.substring("node:".length()).split(" +"))
                    .map(w -> describe(w[0], w[4], w[1], w[w.length - 1].equals("OK"), w[5].equals("0/0")))
                    .toList();
        }

        @Override
        public List<String> snapshots(String node) throws Exception {
            return rladmin.run("node", node, "snapshot", "list").lines().stream()
                    .skip(1)
                    .map(line -> line.split(" ")[0])
                    .toList();
        }
    }

    record Rest(Curl curl) implements FrontEnd {
        private static final Set<String> WITH_VALUE = Set.of(
                "evict_ha_replica",
                "evict_active_active_replica",
                "evict_dbs",
                "max_concurrent_actions",
                "snapshot_name");

        @Override
        public Outcome request(List<String> words) {
            String node = "/v1/nodes/" + words.get(0);
            if (words.get(1).equals("snapshot")) {
                Curl.Reply reply = curl.run(
                        "-X", words.get(2).equals("create") ? "POST" : "DELETE", node + "/snapshots/" + words.get(3));
                return new Outcome(reply.status() == 200, reply.text());
            }
            String path = node + "/actions/maintenance_" + words.get(2);
            Curl.Reply reply =
                    curl.post(path, body(words.subList(3, words.size())).toString());
            if (reply.status() != 200) {
                return new Outcome(false, reply.text());
            }
            JsonNode ended = Awaitility.await(path)
                    .atMost(Duration.ofSeconds(90))
                    .until(
                            () -> curl.get(path).json(),
                            action -> action.path("status").asText().matches("completed|failed"));
            return new Outcome(ended.path("status").asText().equals("completed"), ended.toString());
        }

        private static ObjectNode body(List<String> options) {
            ObjectNode body = new ObjectMapper().createObjectNode();
            for (var words = options.iterator(); words.hasNext(); ) {
                String name = words.next();
                String value = WITH_VALUE.contains(name) ? words.next() : "enabled";
                if (name.equals("evict_dbs")) {
                    body.putArray(name).add(value);
                } else if (value.matches("enabled|disabled")) {
                    body.put(name, value.equals("enabled"));
                } else if (value.matches("[0-9]+")) {
                    body.put(name, Long.parseLong(value));
                } else {
                    body.put(name, value);
                }
            }
            return body;
        }

        @Override
        public List<String> nodes() {
            return curl.get("/v1/nodes/status").json().properties().stream()
                    .map(node -> describe(
                            node.getKey(),
                            node.getValue().path("hostname").asText(),
                            node.getValue().path("role").asText(),
                            node.getValue().path("node_status").asText().equals("active"),
                            node.getValue().path("in_maintenance").asBoolean()))
                    .toList();
        }

        @Override
        public List<String> snapshots(String node) {
            return StreamSupport.stream(
                            curl.get("/v1/nodes/" + node + "/snapshots").json().spliterator(), false)
                    .map(snapshot -> snapshot.path("name").asText())
                    .toList();
        }
    }

    private static String describe(String id, String pod, String role, boolean up, boolean inMaintenance) {
        return id + " " + pod + " " + role + (up ? "" : " down") + (inMaintenance ? " maintenance" : "");
    }
}
