package dev.redismaintenance.app;

import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.FailClosed;
import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operator's settings. An environment variable such as {@code REDIS_MAINTENANCE_OVERDUE_AFTER} sets each. */
@ConfigMapping(prefix = "redis-maintenance")
public interface OperatorConfig {
    @WithDefault("4h")
    Duration overdueAfter();

    @WithDefault("false")
    boolean overrideGates();

    @WithDefault("false")
    boolean healRestartedClusters();

    @WithDefault("0")
    int snapshotsKept();

    @WithDefault("15s")
    Duration leaseDuration();

    @WithDefault("false")
    boolean automatic();

    @WithDefault("Cordon,Removal")
    Set<DrainSettings.Trigger> automaticTriggers();

    @WithDefault("5")
    int automaticCordonSeconds();

    /** Further keys of taints which announce that a Node will be removed. */
    Optional<List<String>> automaticRemovalTaints();

    /** How long a pod that had to move may wait for a new Kubernetes Node. With zero, no pod is evicted unless a present Node fits it. */
    @WithDefault("10m")
    Duration rescheduleTimeout();

    /** Whether a person's maintenance deletes a pod that serves nothing if a PodDisruptionBudget refuses its eviction for 10 seconds. */
    @WithDefault("true")
    boolean deleteAfterRefusedEviction();

    /** The default of {@code spec.waitForClientsSeconds}, which automatic maintenances use. */
    @WithDefault("0")
    int waitForClientsSeconds();

    /** A map in YAML or JSON, for everything that the operator creates. */
    @WithDefault("{}")
    Optional<String> createdLabels();

    @WithDefault("{}")
    Optional<String> createdAnnotations();

    Rest rest();

    Webhook webhook();

    /** The REST API runs only if clusters are named. An empty value means the default. */
    interface Rest {
        Optional<String> clusters();

        Optional<String> certificate();

        Optional<String> host();

        /** This is text, because a Service named {@code redis-maintenance-rest} makes the kubelet set its variable to a URL. */
        Optional<String> port();
    }

    /** The webhook for evictions and rolling updates. */
    interface Webhook {
        @WithDefault("false")
        boolean enabled();

        /** How long an eviction counts that nobody repeats. */
        @WithDefault("360")
        int requestSeconds();

        /** Which workloads keep their pods when a call of the webhook fails. */
        @WithDefault("Held")
        FailClosed failClosed();

        /** How long the webhook still answers after SIGTERM. */
        @WithDefault("5s")
        Duration shutdownDelay();

        /** The operator's own namespace, which holds the Service and the Secret. */
        Optional<String> namespace();

        /** The name of the ValidatingWebhookConfiguration. */
        Optional<String> configuration();

        Optional<String> service();

        Optional<String> secret();

        /** The folder of a mounted certificate, such as one of cert-manager. Without it, the operator issues its own. */
        Optional<String> certificate();

        Optional<String> host();

        /** This is text, because a Service named {@code redis-maintenance-webhook} makes the kubelet set its variable to a URL. */
        Optional<String> port();
    }
}
