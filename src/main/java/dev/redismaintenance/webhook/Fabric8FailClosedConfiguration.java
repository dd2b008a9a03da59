package dev.redismaintenance.webhook;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Implements {@link FailClosedConfiguration} with the fabric8 client. It reads and watches the main ("first") and the
 * fail-closed ("second") configuration by name, and writes only the fail-closed configuration. This class is
 * thread-safe.
 */
final class Fabric8FailClosedConfiguration implements FailClosedConfiguration, AutoCloseable {
    private final KubernetesClient client;
    private final WebhookSettings settings;
    private final String firstName;
    private final String secondName;
    private final List<ObjectWatch<?>> watches;
    private Optional<Stored> last = Optional.empty();

    Fabric8FailClosedConfiguration(KubernetesClient client, WebhookSettings settings) {
        this.client = client;
        this.settings = settings;
        this.firstName = "The ValidatingWebhookConfiguration " + settings.configuration();
        this.secondName = "The ValidatingWebhookConfiguration " + settings.failClosedConfiguration();
        KubernetesClient once = WebhookObjectCalls.withoutRetries(client);
        Duration pause = settings.timing().tokenPeriod();
        this.watches = List.of(
                new ObjectWatch<>(firstName, WebhookObjectCalls.configuration(once, settings.configuration()), pause),
                new ObjectWatch<>(
                        secondName, WebhookObjectCalls.configuration(once, settings.failClosedConfiguration()), pause));
    }

    /** Opens the watches that are not open. Only one thread may call this method. */
    void watch() {
        watches.forEach(ObjectWatch::keepOpen);
    }

    /** Makes the next read ask the API server, for a change that the watches may not have reported yet. */
    synchronized void forget() {
        last = Optional.empty();
    }

    @Override
    public synchronized Stored read() throws WebhookProblem {
        for (ObjectWatch<?> watch : watches) {
            if (watch.takeChange()) {
                forget();
            }
        }
        if (last.isEmpty()) {
            // The order of the reads matters. If another operator pod updates the fail-closed configuration in between,
            // this pod holds an old resourceVersion, so it cannot overwrite that update with outdated entries.
            GenericKubernetesResource second = WebhookObjectCalls.require(
                    secondName, WebhookObjectCalls.configuration(client, settings.failClosedConfiguration()));
            List<JsonNode> first =
                    WebhookObjectCalls.get(
                                    firstName, WebhookObjectCalls.configuration(client, settings.configuration()))
                            .stream()
                            .flatMap(found ->
                                    WebhookObjectCalls.webhooks(client, found).valueStream())
                            .filter(entry -> WebhookObjectCalls.callsOperator(entry, settings))
                            .toList();
            last = Optional.of(new Stored(
                    second.getMetadata().getResourceVersion(), WebhookObjectCalls.webhooks(client, second), first));
        }
        return last.orElseThrow();
    }

    @Override
    public boolean write(Stored read, ArrayNode entries) throws WebhookProblem {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.putObject("metadata").put("resourceVersion", read.version());
        patch.set("webhooks", entries.isEmpty() ? patch.nullNode() : entries);
        try {
            return WebhookObjectCalls.write(
                    secondName,
                    "patch",
                    () -> WebhookObjectCalls.configuration(client, settings.failClosedConfiguration())
                            .patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString()));
        } finally {
            forget();
        }
    }

    @Override
    public void close() {
        watches.forEach(ObjectWatch::close);
    }
}
