package dev.redismaintenance.operator.support;

import dev.redismaintenance.ground.ApiClients;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.http.BasicBuilder;
import io.fabric8.kubernetes.client.http.HttpRequest;
import io.fabric8.kubernetes.client.http.Interceptor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Which requests does a client send, and which of them are more than a question? */
public final class WriteCounter implements Interceptor {
    private final List<String> writes = new CopyOnWriteArrayList<>();
    private final List<String> questions = new CopyOnWriteArrayList<>();

    /** A client of its own, all of whose requests are counted. */
    public KubernetesClient client(Config config) {
        return ApiClients.builder().withConfig(config).withHttpClientBuilderConsumer(b -> b.addOrReplaceInterceptor("write-counter", this)).build();
    }

    @Override
    public void before(BasicBuilder builder, HttpRequest request, RequestTags tags) {
        if (request.method().equals("GET")) {
            questions.add(request.uri().getPath());
        } else {
            writes.add(request.method() + " " + request.uri().getPath());
        }
    }

    public void forget() {
        writes.clear();
    }

    public List<String> writes() {
        return List.copyOf(writes);
    }

    public int reads() {
        return questions.size();
    }

    /** The path of each, in their order. */
    public List<String> questions() {
        return List.copyOf(questions);
    }
}
