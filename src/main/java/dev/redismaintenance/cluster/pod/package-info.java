/** What Kubernetes reports about a server's pod and its Kubernetes Node. */
package dev.redismaintenance.cluster.pod;
