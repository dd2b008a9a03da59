package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;

/** Chooses the credentials for each Redis server while the operator reads the state of a cluster. */
public interface LoginStrategy {
    /** Uses the login of the connection settings, or none. */
    LoginStrategy CONFIGURED = (pod, server, question) -> question.ask(server);

    /** A query to a server. It may be repeated with other credentials. */
    interface Question {
        NodeReport ask(Endpoint server) throws ServerException;
    }

    /**
     * Runs the query with the credentials that this strategy chooses for the pod.
     *
     * @param server an address of the pod, together with the connection settings
     */
    NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException;

    /** Returns the server's endpoint with the credentials that {@link #ask} has chosen for this pod. */
    default Endpoint used(PodFacts pod, Endpoint server) {
        return server;
    }

    /** Returns a strategy that reads none of the pod's own Secrets. */
    default LoginStrategy configuredOnly() {
        return CONFIGURED;
    }
}
