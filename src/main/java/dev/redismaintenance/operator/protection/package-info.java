/** Shows whether clusters are protected and could be drained, before anybody tries. Nothing here changes a server or a pod. */
package dev.redismaintenance.operator.protection;
