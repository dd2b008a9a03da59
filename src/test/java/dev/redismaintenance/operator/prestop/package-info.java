/** The preStop hook in {@code k8s/prestop}, alone and together with the operator. */
package dev.redismaintenance.operator.prestop;
