package dev.redismaintenance.metrics;

import static dev.redismaintenance.metrics.Label.GATE;
import static dev.redismaintenance.metrics.Label.NAME;
import static dev.redismaintenance.metrics.Label.NAMESPACE;
import static dev.redismaintenance.metrics.Label.OUTCOME;
import static dev.redismaintenance.metrics.Label.REASON;
import static dev.redismaintenance.metrics.Label.STEP;
import static dev.redismaintenance.metrics.Label.TARGET;

import java.util.List;
import java.util.stream.Stream;

/** What the operator tells in numbers, each with the sentence that explains it. Alerts and dashboard use these and no others. */
public enum Metric {
    // of each maintenance that exists now
    CLOSED("redis_maintenance_closed", Type.GAUGE, Unit.NONE, "1 from the start of the maintenance until the node is back in service; else 0.", NAMESPACE, NAME),
    SINCE("redis_maintenance_since_timestamp_seconds", Type.GAUGE, Unit.UNIX_SECONDS, "When the maintenance started. Absent while the node is in service.", NAMESPACE, NAME),
    OVERDUE("redis_maintenance_overdue", Type.GAUGE, Unit.NONE, "1 if the maintenance has lasted longer than `operator.overdueAfter`; else 0.", NAMESPACE, NAME),
    READY("redis_maintenance_ready", Type.GAUGE, Unit.NONE, "1 while Ready=True: the worker can be serviced; else 0.", NAMESPACE, NAME),
    STALLED("redis_maintenance_stalled", Type.GAUGE, Unit.NONE, "1 while Stalled=True: a person must act; else 0.", NAMESPACE, NAME),
    STALE_CLIENTS("redis_maintenance_stale_clients", Type.GAUGE, Unit.NONE,
            "1 while StaleClients=True: clients kept sending commands to a node without slots; else 0.", NAMESPACE, NAME),
    PROGRESS("redis_maintenance_progress_percent", Type.GAUGE, Unit.PERCENT, "How much of the data that has to leave the node, or to return to it, has done so.", NAMESPACE, NAME),
    PHASE("redis_maintenance_phase", Type.GAUGE, Unit.NONE, "1 for the current phase; other phases are absent.", NAMESPACE, NAME, TARGET, REASON),
    GATE_REFUSING("redis_maintenance_gate_refusing", Type.GAUGE, Unit.NONE, "1 for each safety check that fails at present; absent for the others.", NAMESPACE, NAME, GATE),
    DRAIN_WAITING("redis_maintenance_drain_waiting_seconds", Type.GAUGE, Unit.SECONDS,
            "Automatic maintenance: how long a worker has been about to go while a pod there still serves data and cannot be "
                    + "evicted. Absent for all other workers.", NAMESPACE, TARGET),
    PLACEMENT_AT_RISK("redis_maintenance_placement_at_risk", Type.GAUGE, Unit.NONE,
            "1 for each worker that a cluster can no longer lose since a maintenance. It outlives the "
                    + "NodeMaintenance and restarts of the operator. Absent for all other workers.", NAMESPACE, TARGET),
    // of each cluster that has opted in
    CLUSTER_PROTECTED("redis_maintenance_cluster_protected", Type.GAUGE, Unit.NONE,
            "1 while a ProtectedCluster has Protected=True; else 0. Also 0 for a StatefulSet whose annotation has no effect.",
            NAMESPACE, Label.PROTECTED_CLUSTER, REASON),
    CLUSTER_DRAINABLE("redis_maintenance_cluster_drainable", Type.GAUGE, Unit.NONE,
            "1 while a ProtectedCluster has Drainable=True; else 0.", NAMESPACE, Label.PROTECTED_CLUSTER, REASON),
    CLUSTER_RESILIENT("redis_maintenance_cluster_resilient", Type.GAUGE, Unit.NONE,
            "1 while a ProtectedCluster has Resilient=True; else 0.", NAMESPACE, Label.PROTECTED_CLUSTER, REASON),
    CLUSTER_SERVING("redis_maintenance_cluster_serving", Type.GAUGE, Unit.NONE,
            "1 while a ProtectedCluster has Serving=True; else 0.", NAMESPACE, Label.PROTECTED_CLUSTER, REASON),

    // of this process, since it started
    MISSED_HANDOVERS("redis_maintenance_missed_handovers_total", Type.COUNTER, Unit.NONE,
            "Protected primaries and last copies that have stopped without a handover. Every operator pod counts each."),
    MOVED_BYTES("redis_maintenance_moved_bytes_total", Type.COUNTER, Unit.BYTES, "Data of slots that have migrated, out and back, as estimated for each slot at the start."),
    STEPS("redis_maintenance_steps_total", Type.COUNTER, Unit.NONE, "Steps that were started, including repetitions.", STEP),
    REPAIR_STEPS("redis_maintenance_repair_steps_total", Type.COUNTER, Unit.NONE,
            "Steps that repairs of the placement have started: Handover is a failover, and Replicate is a full copy.", STEP),
    STEP_DURATION("redis_maintenance_step_duration_seconds", Type.TIMER, Unit.SECONDS, "From the start of a step until the next step, the end of the maintenance or a refusal. Waiting after a step is included.", STEP),
    GATE_REFUSALS("redis_maintenance_gate_refusals_total", Type.COUNTER, Unit.NONE, "How often a safety check started to fail.", GATE),
    FAILOVERS("redis_maintenance_failovers_total", Type.COUNTER, Unit.NONE, "Failovers that the operator requested: Promoted if the replica took over, NotPromoted if it did not and the failover was requested again.", OUTCOME),
    TURNS("redis_maintenance_turns_total", Type.COUNTER, Unit.NONE, "How often the operator read a cluster, by its decision: Act, Wait, Refuse, Planned or Done.", OUTCOME, REASON),
    WEBHOOK_ANSWERS("redis_maintenance_webhook_answers_total", Type.COUNTER, Unit.NONE,
            "Answers of the webhook: Allowed, Refused (the pod has to stay for now), Unauthorized (no valid token), Malformed, or Failed "
                    + "(an internal error or overload). Absent without the webhook.", OUTCOME),
    RECONCILIATIONS("redis_maintenance_reconciliations_total", Type.COUNTER, Unit.NONE, "Reconciliations: Succeeded, or Failed (the API server did not answer, or an internal error) and repeated.", OUTCOME);

    /** How Prometheus reads it. */
    public enum Type {
        GAUGE(""),
        COUNTER(""),
        TIMER("_count", "_sum", "_max");

        private final List<String> suffixes;

        Type(String... suffixes) {
            this.suffixes = List.of(suffixes);
        }
    }

    /** What one of it is. */
    public enum Unit {
        NONE,
        SECONDS,
        UNIX_SECONDS,
        BYTES,
        PERCENT
    }

    private final String text;
    private final Type type;
    private final Unit unit;
    private final String sentence;
    private final List<Label> labels;

    Metric(String text, Type type, Unit unit, String sentence, Label... labels) {
        this.text = text;
        this.type = type;
        this.unit = unit;
        this.sentence = sentence;
        this.labels = List.of(labels);
    }

    /** Its name as it is exposed; a timer is exposed as {@link #series()}. */
    public String text() {
        return text;
    }

    public Type type() {
        return type;
    }

    public Unit unit() {
        return unit;
    }

    public String sentence() {
        return sentence;
    }

    public List<Label> labels() {
        return labels;
    }

    /** The names that a query can use. */
    public List<String> series() {
        return type.suffixes.stream().map(suffix -> text + suffix).toList();
    }

    /** Those that are told of each maintenance. */
    public static List<Metric> ofMaintenances() {
        return Stream.of(values()).filter(m -> m.labels.contains(NAME)).toList();
    }
}
