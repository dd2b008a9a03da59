package dev.redismaintenance.app;

import dev.redismaintenance.operator.drains.DrainSettings;
import dev.redismaintenance.operator.drains.FailClosedMode;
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

    @WithDefault("true")
    boolean healRestartedClusters();

    @WithDefault("0")
    int snapshotsKept();

    @WithDefault("15s")
    Duration leaseDuration();

    /** The manifests switch this on together with the permissions that it needs. */
    @WithDefault("false")
    boolean automatic();

    @WithDefault("Cordon,Removal")
    Set<DrainSettings.Trigger> automaticTriggers();

    @WithDefault("5")
    int automaticCordonSeconds();

    /** The keys of taints which announce that a worker will be removed, in addition to the built-in keys. */
    Optional<List<String>> automaticRemovalTaints();

    /**
     * How long an evicted pod may wait for an autoscaler to add a worker. With zero, the operator evicts a pod only if
     * the pod fits on an existing worker.
     */
    @WithDefault("10m")
    Duration rescheduleTimeout();

    /**
     * Whether a manual maintenance deletes a pod after a PodDisruptionBudget has refused its eviction for 10 seconds.
     * This applies only to a pod whose Redis server no longer serves any slots.
     */
    @WithDefault("true")
    boolean deleteAfterRefusedEviction();

    /**
     * How many seconds a pod is kept after its handover while clients still send commands to it. This is the default of
     * {@code spec.waitForClientsSeconds}, and automatic maintenances use it.
     */
    @WithDefault("0")
    int waitForClientsSeconds();

    /** The labels for every object that the operator creates, as a map in YAML or JSON. */
    @WithDefault("{}")
    Optional<String> createdLabels();

    @WithDefault("{}")
    Optional<String> createdAnnotations();

    Rest rest();

    Webhook webhook();

    /**
     * The settings of the REST API, which runs only if {@code clusters} is set. For the other settings, an empty value
     * selects the default.
     */
    interface Rest {
        Optional<String> clusters();

        Optional<String> certificate();

        Optional<String> host();

        /**
         * The port is read as text, because a Service named {@code redis-maintenance-rest} makes the kubelet set the
         * same environment variable to a URL.
         */
        Optional<String> port();
    }

    /** The webhook for evictions and rolling updates. */
    interface Webhook {
        @WithDefault("false")
        boolean enabled();

        /** How long the operator remembers a refused eviction if the client does not repeat the eviction. */
        @WithDefault("360")
        int requestSeconds();

        /** Selects the workloads whose pods the API server refuses to stop when its call of the webhook fails. */
        @WithDefault("Protected")
        FailClosedMode failClosed();

        /** How long the webhook still answers after SIGTERM. */
        @WithDefault("5s")
        Duration shutdownDelay();

        /** The operator's own namespace, which holds the Service and the Secret. */
        Optional<String> namespace();

        /** The name of the ValidatingWebhookConfiguration. */
        Optional<String> configuration();

        Optional<String> service();

        Optional<String> secret();

        /**
         * The folder of a mounted certificate, for example from cert-manager. If no folder is set, the operator issues
         * its own certificate.
         */
        Optional<String> certificate();

        Optional<String> host();

        /**
         * The port is read as text, because a Service named {@code redis-maintenance-webhook} makes the kubelet set the
         * same environment variable to a URL.
         */
        Optional<String> port();
    }
}
