/** What Kubernetes reports about a server's pod and its worker. */
package dev.redismaintenance.cluster.pod;
