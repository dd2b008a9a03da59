/** The recipes for Argo CD and Flux. */
package dev.redismaintenance.operator.gitops;
