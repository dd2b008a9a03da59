/** The kubectl plugin, against a fake kubectl and against real servers. */
package dev.redismaintenance.operator.rladmin;
