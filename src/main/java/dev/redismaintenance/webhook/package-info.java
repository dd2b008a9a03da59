/** The admission webhook: its HTTPS server, its certificate, and the token by which it knows the API server. It has no policy. */
package dev.redismaintenance.webhook;
