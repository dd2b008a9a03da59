package dev.redismaintenance.operator.memory;

/**
 * An entry of the operator's work queue, which one pass reconciles. The queue never runs two passes for the same item
 * at the same time.
 */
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
