package dev.redismaintenance.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** The labels and annotations that the user wants on everything that the operator creates. Admission policies often demand some. */
public record ExtraMetadata(Map<String, String> labels, Map<String, String> annotations) {
    public static final ExtraMetadata NONE = new ExtraMetadata(Map.of(), Map.of());

    private static final String LABELS = "REDIS_MAINTENANCE_CREATED_LABELS";
    private static final String ANNOTATIONS = "REDIS_MAINTENANCE_CREATED_ANNOTATIONS";
    /**
     * The user's keys must not have this prefix, because the operator reads such keys as the state of a maintenance.
     */
    private static final String OWN_PREFIX = "redis-maintenance.dev/";

    /** The rules of {@code IsQualifiedName} and {@code IsValidLabelValue} in k8s.io/apimachinery. */
    private static final String NAME = "[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?";

    private static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
    private static final Pattern KEY =
            Pattern.compile("((?=[^/]{1,253}/)" + DNS_LABEL + "(\\." + DNS_LABEL + ")*/)?" + NAME);
    private static final Pattern LABEL_VALUE = Pattern.compile("(" + NAME + ")?");
    private static final String NAME_RULE =
            "at most 63 letters, digits, '-', '_' or '.', with a letter or digit at both ends";
    /**
     * The size limit for the user's extra annotations. Kubernetes allows 256 KiB of annotations on an object, and the
     * operator needs the rest for its own annotations on the ConfigMaps that it creates.
     */
    private static final int MOST_BYTES = 64 * 1024;

    /** @throws IllegalArgumentException if Kubernetes would refuse an entry, or if a key has the operator's prefix */
    public ExtraMetadata {
        labels = Map.copyOf(labels);
        annotations = Map.copyOf(annotations);
        labels.forEach((key, value) -> {
            checkKey(LABELS, key);
            require(
                    LABEL_VALUE.matcher(value).matches(),
                    LABELS,
                    "the value of " + key + " is not valid for a label. Use " + NAME_RULE
                            + ", or make it an annotation");
        });
        annotations.keySet().forEach(key -> checkKey(ANNOTATIONS, key));
        long bytes = annotations.entrySet().stream()
                .mapToLong(entry -> (entry.getKey() + entry.getValue()).getBytes(StandardCharsets.UTF_8).length)
                .sum();
        require(
                bytes <= MOST_BYTES,
                ANNOTATIONS,
                "the annotations have " + bytes + " bytes. Shorten them to " + MOST_BYTES);
    }

    /**
     * Parses the operator's settings for extra labels and extra annotations. Each is a map in YAML or JSON.
     *
     * @throws IllegalArgumentException with a message that names the environment variable
     */
    public static ExtraMetadata parse(Optional<String> labels, Optional<String> annotations) {
        return new ExtraMetadata(map(LABELS, labels), map(ANNOTATIONS, annotations));
    }

    /** Returns the same builder, with the labels and annotations added. */
    public ObjectMetaBuilder addedTo(ObjectMetaBuilder metadata) {
        return metadata.addToLabels(labels).addToAnnotations(annotations);
    }

    private static Map<String, String> map(String variable, Optional<String> text) {
        Map<String, String> map = new TreeMap<>();
        if (text.filter(t -> !t.isBlank()).isEmpty()) {
            return map;
        }
        String example = ". Write it as {team: caches, cost-center: \"4711\"}";
        JsonNode tree;
        try {
            tree = YAMLMapper.builder()
                    .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build()
                    .readTree(text.get());
        } catch (JsonProcessingException e) {
            String problem = e.getOriginalMessage().lines().findFirst().orElse("");
            throw new IllegalArgumentException(
                    variable + ": this is not a map in YAML or JSON (" + problem + ")" + example, e);
        }
        require(tree.isObject(), variable, "this is not a map in YAML or JSON" + example);
        for (Map.Entry<String, JsonNode> entry : tree.properties()) {
            require(
                    entry.getValue().isTextual(),
                    variable,
                    "the value of " + entry.getKey() + " is not a string" + example);
            map.put(entry.getKey(), entry.getValue().textValue());
        }
        return map;
    }

    private static void checkKey(String variable, String key) {
        require(
                KEY.matcher(key).matches(),
                variable,
                "'" + key + "' is not a valid key. Use " + NAME_RULE
                        + ", after an optional prefix such as example.com/");
        require(
                !key.startsWith(OWN_PREFIX),
                variable,
                key + " has the prefix of the operator's own keys. Choose another prefix");
    }

    private static void require(boolean valid, String variable, String problem) {
        if (!valid) {
            throw new IllegalArgumentException(variable + ": " + problem);
        }
    }
}
