package dev.redismaintenance.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.redismaintenance.log.FailureText;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.internal.SSLUtils;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.security.GeneralSecurityException;
import java.time.Duration;
import javax.net.ssl.KeyManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the API server with an HTTP client that has no credentials. The operator's client is unsuitable: when the API server rejects a
 * token, that client retries with the operator's own token.
 */
final class HttpKubernetesApiAsCaller implements KubernetesApiAsCaller {
    private static final Logger LOG = LoggerFactory.getLogger(HttpKubernetesApiAsCaller.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int REDIRECTION = 300;
    private static final int UNPROCESSABLE = 422;

    private final HttpClient http;
    private final String address;

    /** @param config supplies the address and the trusted certificates; its credentials are not used */
    HttpKubernetesApiAsCaller(Config config) {
        try {
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(TIMEOUT)
                    .sslContext(SSLUtils.sslContext(new KeyManager[0], SSLUtils.trustManagers(config)))
                    .build();
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("whom to trust as the API server cannot be read", e);
        }
        address = config.getMasterUrl().replaceAll("/+$", "");
    }

    @Override
    public JsonNode call(Caller caller, String method, String path, JsonNode body) throws RestException {
        BodyPublisher content =
                body.isMissingNode() ? BodyPublishers.noBody() : BodyPublishers.ofString(body.toString());
        HttpRequest request = HttpRequest.newBuilder(URI.create(address + path))
                .timeout(TIMEOUT)
                .method(method, content)
                .header("Authorization", caller.authorization())
                .header("Accept", "application/json")
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            JsonNode answer = Json.parse(response.body());
            if (response.statusCode() >= REDIRECTION) {
                throw toException(
                        response.statusCode(),
                        answer.path("message").asText("the API server answers " + response.statusCode()));
            }
            return answer;
        } catch (JsonProcessingException e) {
            throw RestException.unavailable("the API server does not answer in JSON");
        } catch (IOException e) {
            LOG.warn("{} {} got no answer: {}", method, path, FailureText.of(e));
            throw RestException.unavailable("the API server does not answer; try again");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw RestException.unavailable("this process is ending; try again");
        }
    }

    private static RestException toException(int status, String message) {
        return switch (status) {
            case RestException.UNAUTHORIZED -> RestException.unauthorized();
            case RestException.FORBIDDEN -> new RestException(RestException.FORBIDDEN, "forbidden", message);
            case RestException.NOT_FOUND -> RestException.notFound("not_found", message);
            case RestException.CONFLICT ->
                RestException.conflict(
                        "somebody else has changed it in this very moment; look at it and repeat the call");
            case RestException.BAD_REQUEST, UNPROCESSABLE -> RestException.badRequest(message);
            default -> RestException.unavailable(message);
        };
    }
}
