/**
 * The admission webhook: its HTTPS server, its certificate, and the token by which it recognises the API server. The
 * decision whether a pod may stop is made elsewhere, by a {@code DisruptionPolicy}.
 */
package dev.redismaintenance.webhook;
