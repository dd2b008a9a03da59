/** The identifiers of a cluster: node ids, addresses, roles and slot ranges. This package and those below it hold immutable values. */
package dev.redismaintenance.cluster;
