package dev.redismaintenance.operator.drains;

import java.util.Optional;

/** Answers the webhook. An implementation reads only caches and never blocks. */
@FunctionalInterface
public interface DisruptionPolicy {
    /** Returns why the pod has to stay for now, or empty if it may go. */
    Optional<String> refusal(Disruption disruption);
}
