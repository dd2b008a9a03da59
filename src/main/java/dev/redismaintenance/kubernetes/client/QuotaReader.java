package dev.redismaintenance.kubernetes.client;

import dev.redismaintenance.kubernetes.ResourceQuotaLimit;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceQuotaStatus;
import java.math.BigDecimal;
import java.util.List;

/** Reads the limits of a ResourceQuota from its status, as the API server does when it admits an object. */
final class QuotaReader {
    private static final BigDecimal LARGEST = BigDecimal.valueOf(Long.MAX_VALUE);

    private QuotaReader() {}

    /**
     * Returns no limits for a quota with scopes, because scopes select only pods and volume claims, which the operator
     * does not create.
     */
    static List<ResourceQuotaLimit> read(ResourceQuota quota) {
        ResourceQuotaStatus status = quota.getStatus();
        boolean scoped = quota.getSpec() != null
                && (!quota.getSpec().getScopes().isEmpty() || quota.getSpec().getScopeSelector() != null);
        if (status == null || scoped) {
            return List.of();
        }
        return status.getHard().entrySet().stream()
                .filter(limit -> status.getUsed().containsKey(limit.getKey()))
                .map(limit -> new ResourceQuotaLimit(
                        quota.getMetadata().getName(),
                        limit.getKey(),
                        number(status.getUsed().get(limit.getKey())),
                        number(limit.getValue())))
                .toList();
    }

    /** The API server writes 1000 as {@code 1k}. */
    private static long number(Quantity quantity) {
        return quantity.getNumericalAmount().min(LARGEST).longValue();
    }
}
