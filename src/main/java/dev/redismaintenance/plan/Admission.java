package dev.redismaintenance.plan;

import java.util.Optional;

/**
 * The place of one request in the record of its pod.
 *
 * @param worker the worker that counts as down for the request
 * @param listed the record has the request. A dry run may only watch, and a request with {@code mode: Off} may only help to restore
 * @param visits the pod has its home on another worker
 * @param superseded a later request has taken the pod out of service on another worker
 * @param shared another request still needs the snapshot
 */
public record Admission(Optional<String> worker, boolean listed, boolean visits, boolean superseded, boolean shared) {

    /** Returns the admission of the only request. */
    public static Admission sole(Optional<String> worker) {
        return new Admission(worker, true, false, false, false);
    }
}
