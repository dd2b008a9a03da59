package dev.redismaintenance.untrusted;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.IOException;

/**
 * Parses annotations and ConfigMaps. Do not use the parser of the Kubernetes client for them: it expands YAML aliases and follows any
 * depth, so that 400 bytes use up the heap. The API server limits the length of these texts.
 */
public final class UntrustedText {
    private static final StreamReadConstraints LIMITS = StreamReadConstraints.builder()
            .maxNestingDepth(16)
            .maxTokenCount(200_000)
            .build();
    // A later version may add fields.
    private static final ObjectMapper JSON = new ObjectMapper(
                    JsonFactory.builder().streamReadConstraints(LIMITS).build())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    // The servers' settings have the values yes and no.
    private static final YAMLFactory YAML_PARSERS = YAMLFactory.builder()
            .streamReadConstraints(LIMITS)
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(YAMLParser.Feature.PARSE_BOOLEAN_LIKE_WORDS_AS_STRINGS)
            .enable(YAMLParser.Feature.EMPTY_STRING_AS_NULL)
            .build();
    private static final ObjectMapper YAML = new ObjectMapper(YAML_PARSERS);

    private UntrustedText() {}

    /** @throws IllegalArgumentException if the text is not JSON of this type, or exceeds a limit */
    public static <T> T json(String text, Class<T> type) {
        try {
            T value = JSON.readValue(text, type);
            if (value == null) {
                throw new IllegalArgumentException("it is null");
            }
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Returns the document as maps, lists and scalars, or null if there is none.
     *
     * @throws IllegalArgumentException if the text is not YAML, has an alias or a second document, or exceeds a limit
     */
    public static Object yaml(String text) {
        try {
            return checkedTokens(text) == 0 ? null : YAML.readValue(text, Object.class);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Jackson would read an alias as its name, which is not what its author meant. */
    private static long checkedTokens(String text) throws IOException {
        long count = 0;
        boolean ended = false;
        try (YAMLParser parser = YAML_PARSERS.createParser(text)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (parser.isCurrentAlias()) {
                    throw new JsonParseException(parser, "it has an alias", parser.currentTokenLocation());
                }
                // An empty document after a final "---" is harmless.
                if (ended && !parser.getText().isEmpty() && token != JsonToken.VALUE_NULL) {
                    throw new JsonParseException(parser, "it is no single document", parser.currentTokenLocation());
                }
                ended |= parser.getParsingContext().inRoot();
                LIMITS.validateTokenCount(++count);
            }
        }
        return count;
    }
}
