package dev.redismaintenance.tools.e2e;

/**
 * Holds the Kubernetes Lease {@code redis-maintenance} as an administrator would. That Lease is a lock: while someone
 * else holds it, the operator changes no server in the namespace.
 */
final class PersonalLease {
    private PersonalLease() {}

    static void during(Runnable work) {
        Cli.say("$ kubectl apply -f lease.yaml");
        Kube.apply("""
                apiVersion: coordination.k8s.io/v1
                kind: Lease
                metadata: { name: redis-maintenance }
                spec: { holderIdentity: resharding-by-alice, leaseDurationSeconds: 86400 }
                """);
        try {
            work.run();
        } finally {
            Kube.typed("--namespace", Kube.NAMESPACE, "delete", "lease", "redis-maintenance", "--ignore-not-found");
        }
    }
}
