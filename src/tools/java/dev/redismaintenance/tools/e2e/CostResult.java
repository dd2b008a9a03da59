package dev.redismaintenance.tools.e2e;

import java.time.Duration;

/**
 * The result of one run of a {@link CostCase}.
 *
 * @param back the time from the last uncordon until no maintenance is left
 * @param lost the number of lost keys and lost writes
 * @param failedRequests the number of the client's requests that have failed
 * @param restored whether the roles are as before
 */
record CostResult(Duration drain, Duration back, long lost, long failedRequests, boolean restored, OperatorCost cost) {}
