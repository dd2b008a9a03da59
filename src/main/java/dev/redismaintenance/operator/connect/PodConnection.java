package dev.redismaintenance.operator.connect;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;

/**
 * One way to connect to a server.
 *
 * @param chosen the connection settings as the user has written them, or as they were detected
 * @param settings the same settings with the values of their Secrets
 * @param logins adds the credentials that are found in the spec of the server's pod
 */
public record PodConnection(ConnectionChoice chosen, ConnectionSettings settings, LoginStrategy logins) {

    public Endpoint to(String host, int port) {
        return new Endpoint(host, port, settings);
    }
}
