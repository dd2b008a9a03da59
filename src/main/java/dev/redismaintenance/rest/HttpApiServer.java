package dev.redismaintenance.rest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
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
 * Over the network, by a client that has no login of its own. The operator's client would not do: where the API server refuses a token it
 * reads the operator's anew and tries again with that.
 */
final class HttpApiServer implements ApiServer {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApiServer.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    private static final int REDIRECTION = 300;
    private static final int UNPROCESSABLE = 422;

    private final HttpClient http;
    private final String address;

    /** @param config where the API server is and whom to trust; its login is not used */
    HttpApiServer(Config config) {
        try {
            http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(PATIENCE)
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
                .timeout(PATIENCE)
                .method(method, content)
                .header("Authorization", caller.authorization())
                .header("Accept", "application/json")
                .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
                .build();
        try {
            HttpResponse<String> response = http.send(request, BodyHandlers.ofString());
            JsonNode answer = response.body().isEmpty() ? MissingNode.getInstance() : JSON.readTree(response.body());
            if (response.statusCode() >= REDIRECTION) {
                throw refusal(
                        response.statusCode(),
                        answer.path("message").asText("the API server answers " + response.statusCode()));
            }
            return answer;
        } catch (JsonProcessingException e) {
            throw unavailable("the API server does not answer in JSON");
        } catch (IOException e) {
            LOG.warn("{} {} got no answer: {}", method, path, e.toString());
            throw unavailable("the API server does not answer; try again");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("this process is ending; try again");
        }
    }

    private static RestException refusal(int status, String message) {
        return switch (status) {
            case RestException.UNAUTHORIZED -> RestException.unauthorized();
            case RestException.FORBIDDEN -> new RestException(RestException.FORBIDDEN, "forbidden", message);
            case RestException.NOT_FOUND -> RestException.notFound("not_found", message);
            case RestException.CONFLICT ->
                RestException.conflict(
                        "somebody else has changed it in this very moment; look at it and repeat the call");
            case RestException.BAD_REQUEST, UNPROCESSABLE -> RestException.badRequest(message);
            default -> unavailable(message);
        };
    }

    private static RestException unavailable(String message) {
        return new RestException(RestException.UNAVAILABLE, "unavailable", message);
    }
}
