package dev.redismaintenance.operator.support;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.function.UnaryOperator;

/** Changes a test pod so that its server's password stands in the spec itself. The operator then finds no Secret in it. */
public final class LiteralPassword {
    private LiteralPassword() {}

    public static UnaryOperator<Pod> of(String password) {
        return pod -> {
            pod.getSpec()
                    .getContainers()
                    .get(0)
                    .getEnv()
                    .replaceAll(variable -> variable.getName().equals("REDIS_PASSWORD")
                            ? new EnvVar(variable.getName(), password, null)
                            : variable);
            return pod;
        };
    }
}
