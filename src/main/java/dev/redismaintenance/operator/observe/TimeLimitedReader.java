package dev.redismaintenance.operator.observe;

import dev.redismaintenance.cluster.node.NodeReport;
import dev.redismaintenance.operator.memory.ServerAnswerCache;
import dev.redismaintenance.server.Endpoint;
import dev.redismaintenance.server.ServerException;
import dev.redismaintenance.server.Servers;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Queries servers for an observation that has a deadline. Each server gets half of the remaining time, and then counts
 * as unreachable. A server that does not answer therefore leaves time to query the other nodes.
 */
public record TimeLimitedReader(Executor executor, Clock clock, Instant deadline) implements ServerAnswerCache.Reader {

    @Override
    public NodeReport report(Servers servers, Endpoint server) throws ServerException {
        long millis = Duration.between(clock.instant(), deadline).toMillis() / 2;
        if (millis <= 0) {
            throw new ServerException(ServerException.Kind.Unreachable, "no time is left to ask " + server);
        }
        FutureTask<NodeReport> answer = new FutureTask<>(() -> servers.report(server));
        executor.execute(answer);
        try {
            return answer.get(millis, TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw new ServerException(
                    ServerException.Kind.Unreachable, server + " has not answered within " + millis + " ms", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ServerException(
                    ServerException.Kind.Unreachable, "the wait for " + server + " was interrupted", e);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ServerException failure) {
                throw failure;
            }
            throw new IllegalStateException("the operator has failed to read " + server, e.getCause());
        }
    }
}
