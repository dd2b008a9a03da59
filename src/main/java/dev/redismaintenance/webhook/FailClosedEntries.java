package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.redismaintenance.operator.drains.FailClosedWorkload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates between a set of workloads and the field {@code webhooks} of the {@link FailClosedConfiguration}. Each
 * entry is a copy of the operator's entry in the main configuration, with {@code failurePolicy: Fail} and a match
 * condition that selects the workloads' pods by name.
 */
final class FailClosedEntries {
    static final String NAME = "held.redis-maintenance.dev";

    /**
     * A longer pattern is split over several entries. A CEL expression has at most 100,000 characters, and its cost at
     * run time grows with the length of the pattern.
     */
    private static final int MAX_PATTERN_LENGTH = 20_000;

    private static final int MAX_CONDITIONS = 64;
    private static final String CONDITIONS = "matchConditions";
    private static final String EXPRESSION = "expression";
    private static final String BEFORE = "(request.namespace + '/' + request.name).matches('^(";
    private static final String AFTER = ")$')";
    private static final String ORDINAL = "-[0-9]+";
    private static final Pattern SELECTION =
            Pattern.compile(Pattern.quote(BEFORE) + "([^']*)" + Pattern.quote(AFTER) + "$");
    private static final Pattern WORKLOAD =
            Pattern.compile("([a-z0-9-]+)/([a-z0-9.-]+)(" + Pattern.quote(ORDINAL) + ")?");

    private FailClosedEntries() {}

    /**
     * Builds the webhook entries with {@code failurePolicy: Fail} for the pods of these workloads.
     *
     * @param first the operator's entry in the main ValidatingWebhookConfiguration, which is copied. The result is
     *     empty if that entry is missing, or already has {@code failurePolicy: Fail}
     */
    static ArrayNode write(Optional<JsonNode> first, Set<FailClosedWorkload> workloads) {
        ArrayNode entries = JsonNodeFactory.instance.arrayNode();
        if (failsOpen(first)) {
            for (String pattern : patterns(workloads)) {
                String name = entries.isEmpty() ? NAME : (entries.size() + 1) + "." + NAME;
                entries.add(entry(first.orElseThrow(), name, BEFORE + pattern + AFTER));
            }
        }
        return entries;
    }

    static boolean failsOpen(Optional<JsonNode> first) {
        return first.filter(entry -> entry.path("failurePolicy").asText().equals("Ignore"))
                .isPresent();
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

    private static ObjectNode entry(JsonNode first, String name, String selection) {
        ObjectNode entry = first.deepCopy();
        entry.put("name", name).put("failurePolicy", "Fail");
        ArrayNode conditions = entry.withArrayProperty(CONDITIONS);
        String expression = selection;
        if (conditions.size() >= MAX_CONDITIONS) {
            // Kubernetes limits the number of matchConditions, and the user's conditions have reached that limit. So
            // the pod selection is joined to the last one. The line break ends any comment in the user's CEL
            // expression.
            expression = "("
                    + conditions.remove(conditions.size() - 1).path(EXPRESSION).asText() + "\n) && " + selection;
        }
        conditions.addObject().put("name", "redis-maintenance.dev/held-pods").put(EXPRESSION, expression);
        return entry;
    }
}
