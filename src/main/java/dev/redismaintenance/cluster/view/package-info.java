/** The whole cluster at one moment, combined from the reports of its servers and pods. */
package dev.redismaintenance.cluster.view;
