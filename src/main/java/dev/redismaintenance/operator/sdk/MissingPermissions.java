package dev.redismaintenance.operator.sdk;

import dev.redismaintenance.api.NodeMaintenance;
import dev.redismaintenance.kubernetes.ApiCalls;
import dev.redismaintenance.kubernetes.Kubernetes;
import dev.redismaintenance.kubernetes.KubernetesException;
import dev.redismaintenance.operator.memory.NamespaceMemory;
import dev.redismaintenance.operator.memory.OperatorMemory;
import dev.redismaintenance.operator.report.EventReason;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Who is told of a missing permission that no status tells of? What the loop needs for its own work it tells in the status; what it needs
 * to write that, and what the SDK needs to begin and to end, is told by an event of the resource, and in the log.
 */
public record MissingPermissions(Kubernetes kubernetes, OperatorMemory memory) {
    private static final Logger LOG = LoggerFactory.getLogger(MissingPermissions.class);

    /** A reconciliation of the resource has failed, and will be tried again. */
    public void failed(HasMetadata resource, Exception failure) {
        Optional<KubernetesException> missing = Stream.iterate((Throwable) failure, cause -> cause != null, Throwable::getCause)
                .filter(cause -> cause instanceof KubernetesException || cause instanceof KubernetesClientException).findFirst()
                .flatMap(MissingPermissions::refusal);
        if (missing.isPresent()) {
            String who = resource.getMetadata().getNamespace() + "/" + resource.getMetadata().getName();
            LOG.warn("{}: {}", who, missing.get().getMessage());
            if (resource instanceof NodeMaintenance maintenance) {
                tell(maintenance, who, missing.get());
            }
        }
    }

    private void tell(NodeMaintenance maintenance, String who, KubernetesException refusal) {
        String missing = refusal.getMessage();
        EventReason reason = refusal.refused() ? EventReason.ApiServerRefuses : EventReason.MissingPermission;
        // the failed call may have had an old copy, which must not replace the memory of a new resource of this name
        NamespaceMemory namespace = memory.of(maintenance.getMetadata().getNamespace());
        Set<String> told = namespace.find(maintenance.getMetadata().getName()).orElseGet(() -> namespace.of(maintenance))
                .errors().missingPermissions();
        try {
            if (!told.contains(maintenance.getMetadata().getUid() + missing)) {
                kubernetes.event(maintenance, reason.event(missing, "" + maintenance.getMetadata().getGeneration()));
                told.add(maintenance.getMetadata().getUid() + missing);
            }
        } catch (KubernetesException e) {
            LOG.warn("{}: nor can an event say so: {}", who, e.getMessage());
        }
    }

    /** What one of the causes says that may not be done. The only write of the SDK is the patch of the finalizer. */
    private static Optional<KubernetesException> refusal(Throwable cause) {
        if (cause instanceof KubernetesException e) {
            // a refused write of the loop is in the status, or in the event StatusRefused
            return Optional.of(e).filter(own -> own.forbidden() && !own.refused());
        }
        return cause instanceof KubernetesClientException e
                ? Optional.of(ApiCalls.failure("patch", "nodemaintenances", e)).filter(KubernetesException::forbidden) : Optional.empty();
    }
}
