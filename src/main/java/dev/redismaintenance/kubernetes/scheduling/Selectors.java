package dev.redismaintenance.kubernetes.scheduling;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeSelector;
import io.fabric8.kubernetes.api.model.NodeSelectorRequirement;
import io.fabric8.kubernetes.api.model.NodeSelectorTerm;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates label selectors and node selectors as the scheduler does. */
public final class Selectors {
    private static final String WHOLE_NUMBER = "-?\\d{1,18}";

    private Selectors() {}

    public static Map<String, String> labels(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getLabels()).orElse(Map.of());
    }

    /** An empty selector matches everything, and a null selector matches nothing. */
    public static boolean matches(LabelSelector selector, Map<String, String> labels) {
        return selector != null
                && labels.entrySet()
                        .containsAll(Optional.ofNullable(selector.getMatchLabels())
                                .orElse(Map.of())
                                .entrySet())
                && selector.getMatchExpressions().stream()
                        .allMatch(e -> holds(e.getOperator(), e.getValues(), labels.get(e.getKey())));
    }

    /** Returns whether the Node meets all requirements of at least one term. */
    public static boolean matches(NodeSelector selector, Node node) {
        return selector.getNodeSelectorTerms().stream().anyMatch(term -> matches(term, node));
    }

    private static boolean matches(NodeSelectorTerm term, Node node) {
        List<NodeSelectorRequirement> ofLabels = term.getMatchExpressions();
        // metadata.name is the only field that Kubernetes allows here
        List<NodeSelectorRequirement> ofName = term.getMatchFields();
        Map<String, String> labels = labels(node);
        String name = node.getMetadata().getName();
        return !(ofLabels.isEmpty() && ofName.isEmpty())
                && ofLabels.stream().allMatch(e -> holds(e.getOperator(), e.getValues(), labels.get(e.getKey())))
                && ofName.stream().allMatch(e -> holds(e.getOperator(), e.getValues(), name));
    }

    /** @param actual null if the label is absent */
    private static boolean holds(String operator, List<String> values, String actual) {
        return switch (operator) {
            case "In" -> actual != null && values.contains(actual);
            case "NotIn" -> actual == null || !values.contains(actual);
            case "Exists" -> actual != null;
            case "DoesNotExist" -> actual == null;
            case "Gt" -> isNumber(actual) && Long.parseLong(actual) > Long.parseLong(values.get(0));
            case "Lt" -> isNumber(actual) && Long.parseLong(actual) < Long.parseLong(values.get(0));
            // A selector operator from a newer Kubernetes version cannot be evaluated here, so it counts as matching.
            default -> true;
        };
    }

    private static boolean isNumber(String text) {
        return text != null && text.matches(WHOLE_NUMBER);
    }
}
