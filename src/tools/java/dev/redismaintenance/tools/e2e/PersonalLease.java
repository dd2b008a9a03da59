package dev.redismaintenance.tools.e2e;

/** The Lease by which a person keeps the operator from changing anything in the servers' namespace. */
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
