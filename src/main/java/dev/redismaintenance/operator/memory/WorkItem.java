package dev.redismaintenance.operator.memory;

/** What the operator works on in one pass. Its queue runs one pass at a time for each. */
public sealed interface WorkItem {
    String namespace();

    /** The maintenances of all pods of one cluster. */
    record Cluster(String namespace, ClusterMemory cluster) implements WorkItem {
        @Override
        public String toString() {
            return "cluster " + cluster.id().number() + " of namespace " + namespace;
        }
    }

    /** The maintenance of a worker, which may span several clusters. */
    record Worker(String namespace, String maintenance) implements WorkItem {
        @Override
        public String toString() {
            return namespace + "/" + maintenance;
        }
    }
}
