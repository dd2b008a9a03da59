package dev.redismaintenance.operator.resource;

import dev.redismaintenance.api.Condition;
import dev.redismaintenance.api.ConditionType;
import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.untrusted.UntrustedText;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores facts about pods that the operator cannot observe a second time: lost keys, and how a pod's maintenance ended.
 * The status conditions are built from them. They are a JSON list in an annotation, because earlier operator versions
 * cannot read a status with a new field.
 */
public final class PodFindingsAnnotation {
    public static final String ANNOTATION = "redis-maintenance.dev/findings";

    /** A condition has no room for more text than this. */
    private static final int LONGEST = 32 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger(PodFindingsAnnotation.class);

    /**
     * @param pod the name of the pod. It is empty if the text is the whole message of a condition that an earlier
     *     version wrote
     */
    public record Entry(String pod, Finding reason, String text) {}

    private PodFindingsAnnotation() {}

    /**
     * Returns the entries of the annotation that have one of these reasons. If there are none, it falls back on the
     * message of the status condition, where earlier operator versions kept this information.
     */
    public static List<Entry> of(NodeMaintenance resource, ConditionType type, List<Finding> reasons) {
        List<Entry> entries = stored(resource).stream()
                .filter(e -> reasons.contains(e.reason()))
                .toList();
        Optional<Condition> condition = ConditionList.find(resource, type).filter(c -> entries.isEmpty());
        return condition
                .flatMap(c ->
                        Finding.of(c).filter(reasons::contains).map(r -> List.of(new Entry("", r, c.getMessage()))))
                .orElse(entries);
    }

    public static List<Entry> stored(NodeMaintenance resource) {
        try {
            return MaintenanceIntent.annotation(resource, ANNOTATION).stream()
                    .flatMap(text -> Stream.of(UntrustedText.json(text, Entry[].class)))
                    .filter(e -> e != null && e.pod() != null && e.reason() != null && e.text() != null)
                    .toList();
        } catch (IllegalArgumentException e) {
            LOG.debug(
                    "the annotation {} was changed by hand, so the conditions stand in for it: {}",
                    ANNOTATION,
                    e.getMessage());
            return List.of();
        }
    }

    /** Returns the first entry of each pod, until the texts have reached the length limit of a condition. */
    public static List<Entry> firstOfEachPod(Stream<Entry> entries) {
        Map<String, Entry> byPod = new LinkedHashMap<>();
        entries.forEachOrdered(entry -> {
            if (!isFull(byPod.values())) {
                byPod.putIfAbsent(entry.pod(), entry);
            }
        });
        return List.copyOf(byPod.values());
    }

    public static boolean isFull(Collection<Entry> entries) {
        return entries.stream().mapToInt(e -> e.text().length()).sum() >= LONGEST;
    }

    public static String write(List<Entry> entries) {
        return Serialization.asJson(entries);
    }
}
