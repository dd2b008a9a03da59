package dev.redismaintenance.tools.bench.operator;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Copies an object directly within the etcd of a test's control plane. The API server serves the copies like any other
 * object. Creating each copy through the API server would take minutes for a large cluster.
 */
final class EtcdCopies {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** A transaction of etcd has at most 128 operations and 1.5 MB. */
    private static final int BATCH = 100;

    private final URI etcd;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    EtcdCopies(URI etcd) {
        this.etcd = etcd;
    }

    /** @param copies for each copy, the replacements to apply to the key and the value of the original */
    void copy(String key, List<Map<String, String>> copies) throws IOException, InterruptedException {
        JsonNode found = post("range", Map.of("key", encoded(key))).at("/kvs/0/value");
        if (found.isMissingNode()) {
            throw new IOException("etcd has no " + key);
        }
        String value = new String(found.binaryValue(), StandardCharsets.ISO_8859_1);
        for (int from = 0; from < copies.size(); from += BATCH) {
            post(
                    "txn",
                    Map.of(
                            "success",
                            copies.subList(from, Math.min(from + BATCH, copies.size())).stream()
                                    .map(texts -> Map.of(
                                            "key",
                                            encoded(replaced(key, texts)),
                                            "value",
                                            encoded(replaced(value, texts))))
                                    .map(put -> Map.of("requestPut", put))
                                    .toList()));
        }
    }

    /**
     * Replaces texts in a stored value. The value is protobuf, which stores the length of each text, so each
     * replacement must have the same length as the original text.
     */
    static String replaced(String value, Map<String, String> texts) {
        String result = value;
        for (Map.Entry<String, String> text : texts.entrySet()) {
            if (text.getKey().length() != text.getValue().length()) {
                throw new IllegalArgumentException(text.getValue() + " is not as long as " + text.getKey());
            }
            result = result.replace(text.getKey(), text.getValue());
        }
        return result;
    }

    private static String encoded(String bytes) {
        return Base64.getEncoder().encodeToString(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    private JsonNode post(String call, Map<String, Object> body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(etcd.resolve("/v3/kv/" + call))
                .timeout(Duration.ofMinutes(1))
                .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(body)))
                .build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() != 200) {
            throw new IOException("etcd refused " + call + ": " + response.body());
        }
        return JSON.readTree(response.body());
    }
}
