package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates between a set of workloads and the field {@code webhooks} of the {@link FailClosedConfiguration}. Each
 * entry is a copy of one of the operator's entries in the main configuration, with {@code failurePolicy: Fail} and a match
 * condition that selects the workloads' pods by name.
 */
final class FailClosedEntries {
    static final String NAME = "held.redis-maintenance.dev";

    /** The entry of the main configuration for deletions and restarts in place. */
    private static final String DELETIONS = "deletions.redis-maintenance.dev";

    /**
     * The deletions and updates that may fail closed. Nothing that keeps Kubernetes itself working is among them: the
     * scheduler may have to make room for the operator, and the taint controller gives up after a few errors. The
     * label is the way out for one pod. The admission policy of the configuration demands exactly this text.
     */
    private static final String CAN_WAIT = String.join(
            " && ",
            "!request.userInfo.username.matches('^system:(node:.*|kube-scheduler|kube-controller-manager)$')",
            "!request.userInfo.username.matches('^system:serviceaccount:kube-system:((namespace|node)-controller|.*-garbage-collector)$')",
            "oldObject.metadata.?labels[?'redis-maintenance.dev/drainable'].orValue('') != 'true'",
            "!oldObject.status.?conditions.orValue([]).exists(c, c.type == 'DisruptionTarget' && c.status == 'True')",
            "(request.operation == 'DELETE' || request.?subResource.orValue('') == 'resize'"
                    + " || object.spec.containers.map(c, c.image) != oldObject.spec.containers.map(c, c.image))");

    /**
     * A longer pattern is split over several entries. A CEL expression has at most 100,000 characters, and its cost at
     * run time grows with the length of the pattern.
     */
    private static final int MAX_PATTERN_LENGTH = 20_000;

    private static final int MAX_CONDITIONS = 64;
    private static final String CONDITIONS = "matchConditions";
    private static final String EXPRESSION = "expression";
    private static final String BEFORE = ").matches('^(";
    private static final String AFTER = ")$')";
    private static final String ORDINAL = "-[0-9]+";
    private static final Pattern SELECTION =
            Pattern.compile("[.]name" + Pattern.quote(BEFORE) + "([^']*)" + Pattern.quote(AFTER) + "$");
    private static final Pattern WORKLOAD =
            Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)(" + Pattern.quote(ORDINAL) + ")?");

    private FailClosedEntries() {}

    /**
     * Builds the webhook entries with {@code failurePolicy: Fail} for the pods of these workloads.
     *
     * @param first the operator's entries in the main ValidatingWebhookConfiguration. Those that fail open are copied
     */
    static ArrayNode write(List<JsonNode> first, Set<FailClosedWorkload> workloads) {
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        List<String> patterns = patterns(workloads);
        for (JsonNode original :
                first.stream().filter(FailClosedEntries::isIgnored).toList()) {
            for (int index = 0; index < patterns.size(); index++) {
                entries.add(copy(original, index == 0 ? "" : (index + 1) + ".", patterns.get(index)));
            }
        }
        return entries;
    }

    static boolean failsOpen(List<JsonNode> first) {
        return first.stream().anyMatch(FailClosedEntries::isIgnored);
    }

    private static boolean isIgnored(JsonNode entry) {
        return entry.path("failurePolicy").asText().equals("Ignore");
    }

    /**
     * Returns the workloads that the entries select. An entry in any other format than the operator's is ignored, so
     * the next write replaces it.
     */
    static Set<FailClosedWorkload> read(JsonNode entries) {
        return entries.findValuesAsText(EXPRESSION).stream()
                .map(SELECTION::matcher)
                .filter(Matcher::find)
                .flatMap(selection ->
                        Stream.of(selection.group(1).replace("[.]", ".").split("[|]")))
                .map(WORKLOAD::matcher)
                .filter(Matcher::matches)
                .map(found -> new FailClosedWorkload(found.group(1), found.group(2), found.group(3) != null))
                .collect(Collectors.toSet());
    }

    /** The workloads are sorted, so that all operator pods write the same text. */
    private static List<String> patterns(Set<FailClosedWorkload> workloads) {
        List<String> patterns = new ArrayList<>();
        StringBuilder pattern = new StringBuilder();
        for (String one :
                workloads.stream().map(FailClosedEntries::pattern).sorted().toList()) {
            if (pattern.length() + one.length() >= MAX_PATTERN_LENGTH) {
                patterns.add(pattern.toString());
                pattern.setLength(0);
            }
            pattern.append(pattern.isEmpty() ? "" : "|").append(one);
        }
        if (!pattern.isEmpty()) {
            patterns.add(pattern.toString());
        }
        return patterns;
    }

    /**
     * Only the dot has to be escaped. No other character of a Kubernetes name is special in a regular expression or a
     * CEL string.
     */
    private static String pattern(FailClosedWorkload workload) {
        return workload.namespace() + "/" + workload.name().replace(".", "[.]")
                + (workload.statefulSet() ? ORDINAL : "");
    }

    private static ObjectNode copy(JsonNode original, String prefix, String pattern) {
        boolean deletions = original.path("name").asText().equals(DELETIONS);
        ObjectNode entry = original.deepCopy();
        entry.put("name", prefix + (deletions ? "deletions." : "") + NAME).put("failurePolicy", "Fail");
        if (entry.at("/clientConfig/service") instanceof ObjectNode service && service.has("path")) {
            service.put(
                    "path", TokenScope.CHECK_ONLY.pathFor(service.get("path").asText()));
        }
        ArrayNode conditions = entry.withArrayProperty(CONDITIONS);
        if (deletions) {
            conditions
                    .insertObject(0)
                    .put("name", "redis-maintenance.dev/can-wait")
                    .put(EXPRESSION, CAN_WAIT);
        }
        // The request for a pod of a deleted collection has no name, and the request for an eviction has no pod.
        String pod = deletions ? "oldObject.metadata.name" : "request.name";
        String expression = "(request.namespace + '/' + " + pod + BEFORE + pattern + AFTER;
        while (conditions.size() >= MAX_CONDITIONS) {
            // Kubernetes limits the number of matchConditions, and the user's conditions have reached that limit. So
            // the pod selection is joined to the last one. The line break ends any comment in the user's CEL
            // expression.
            expression = "("
                    + conditions.remove(conditions.size() - 1).path(EXPRESSION).asText() + "\n) && " + expression;
        }
        conditions.addObject().put("name", "redis-maintenance.dev/held-pods").put(EXPRESSION, expression);
        return entry;
    }
}
