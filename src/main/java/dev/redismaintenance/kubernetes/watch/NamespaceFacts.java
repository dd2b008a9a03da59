package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.PlacementAnnotation;
import io.fabric8.kubernetes.api.model.Namespace;
import java.util.Optional;

/** What the annotations of a namespace say about all its clusters. */
record NamespaceFacts(Optional<Boolean> automatic, Optional<String> placement) {
    /** Returns empty for a namespace that says nothing. */
    static Optional<NamespaceFacts> of(Namespace namespace) {
        return Optional.of(new NamespaceFacts(
                        AutomaticOptIn.choice(namespace.getMetadata()),
                        PlacementAnnotation.value(namespace.getMetadata())))
                .filter(facts ->
                        facts.automatic().isPresent() || facts.placement().isPresent());
    }
}
