package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;

/** Chooses the credentials with which each server is queried during one observation. */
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

    /** Returns the endpoint with the login that {@link #ask} has settled on. */
    default Endpoint used(PodFacts pod, Endpoint server) {
        return server;
    }
}
