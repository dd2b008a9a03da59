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

/** Does a selector of Kubernetes match an object? As the scheduler answers it. */
public final class Selectors {
    private static final String WHOLE_NUMBER = "-?\\d{1,18}";

    private Selectors() {}

    public static Map<String, String> labels(HasMetadata object) {
        return Optional.ofNullable(object.getMetadata().getLabels()).orElse(Map.of());
    }

    /** An empty selector matches all, none at all matches nothing. */
    public static boolean matches(LabelSelector selector, Map<String, String> labels) {
        return selector != null
                && labels.entrySet()
                        .containsAll(Optional.ofNullable(selector.getMatchLabels())
                                .orElse(Map.of())
                                .entrySet())
                && selector.getMatchExpressions().stream()
                        .allMatch(e ->
                                holds(e.getOperator(), e.getValues(), Optional.ofNullable(labels.get(e.getKey()))));
    }

    /** One of its terms has to match as a whole. */
    public static boolean matches(NodeSelector selector, Node node) {
        return selector.getNodeSelectorTerms().stream().anyMatch(term -> matches(term, node));
    }

    private static boolean matches(NodeSelectorTerm term, Node node) {
        List<NodeSelectorRequirement> ofLabels = term.getMatchExpressions();
        // metadata.name is the only field that there is
        List<NodeSelectorRequirement> ofName = term.getMatchFields();
        Map<String, String> labels = labels(node);
        return !(ofLabels.isEmpty() && ofName.isEmpty())
                && ofLabels.stream()
                        .allMatch(
                                e -> holds(e.getOperator(), e.getValues(), Optional.ofNullable(labels.get(e.getKey()))))
                && ofName.stream()
                        .allMatch(e -> holds(
                                e.getOperator(),
                                e.getValues(),
                                Optional.of(node.getMetadata().getName())));
    }

    private static boolean holds(String operator, List<String> values, Optional<String> actual) {
        return switch (operator) {
            case "In" -> actual.filter(values::contains).isPresent();
            case "NotIn" -> actual.filter(values::contains).isEmpty();
            case "Exists" -> actual.isPresent();
            case "DoesNotExist" -> actual.isEmpty();
            case "Gt" ->
                actual.filter(a -> a.matches(WHOLE_NUMBER) && Long.parseLong(a) > Long.parseLong(values.get(0)))
                        .isPresent();
            case "Lt" ->
                actual.filter(a -> a.matches(WHOLE_NUMBER) && Long.parseLong(a) < Long.parseLong(values.get(0)))
                        .isPresent();
            // of a newer Kubernetes: it cannot be told, so it does not exclude
            default -> true;
        };
    }
}
