package dev.redismaintenance.kubernetes.watch;

import dev.redismaintenance.kubernetes.pod.AutomaticOptIn;
import dev.redismaintenance.kubernetes.pod.PlacementAnnotation;
import io.fabric8.kubernetes.api.model.Namespace;
import java.util.Optional;

/** The opt-in and placement annotations of a Namespace, which apply to all Redis clusters in it. */
record NamespaceAnnotations(Optional<Boolean> automatic, Optional<String> placement) {
    /** Returns empty if the Namespace has neither a valid opt-in annotation nor a placement annotation. */
    static Optional<NamespaceAnnotations> of(Namespace namespace) {
        return Optional.of(new NamespaceAnnotations(
                        AutomaticOptIn.choice(namespace.getMetadata()),
                        PlacementAnnotation.value(namespace.getMetadata())))
                .filter(facts ->
                        facts.automatic().isPresent() || facts.placement().isPresent());
    }
}
