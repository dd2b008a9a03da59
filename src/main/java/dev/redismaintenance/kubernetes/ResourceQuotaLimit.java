package dev.redismaintenance.kubernetes;

/**
 * One limit of a ResourceQuota.
 *
 * @param name the name of the ResourceQuota
 * @param resource the key of the limit, such as {@code count/configmaps}
 */
public record ResourceQuotaLimit(String name, String resource, long used, long limit) {}
