package dev.redismaintenance.operator.connect;

import dev.redismaintenance.server.ConnectionSettings;
import dev.redismaintenance.server.Endpoint;

/** One way to connect to a server: the chosen settings, the values of their Secrets, and the logins that its pod may add. */
public record Route(ConnectionChoice chosen, ConnectionSettings settings, Logins logins) {

    public Endpoint to(String host, int port) {
        return new Endpoint(host, port, settings);
    }
}
