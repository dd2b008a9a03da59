package dev.redismaintenance.operator.connect;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.cluster.pod.PodFacts;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;

/** Decides with which login the servers of one observation are asked. */
public interface Logins {
    /** Uses the login of the connection settings, or none. */
    Logins CONFIGURED = (pod, server, question) -> question.ask(server);

    /** A question to a server. */
    interface Question {
        NodeReport ask(Endpoint server) throws ServerException;
    }

    /** @param server an address of the pod, with the connection settings */
    NodeReport ask(PodFacts pod, Endpoint server, Question question) throws ServerException;

    /** Returns the endpoint with the login that {@link #ask} has settled on. */
    default Endpoint used(PodFacts pod, Endpoint server) {
        return server;
    }
}
