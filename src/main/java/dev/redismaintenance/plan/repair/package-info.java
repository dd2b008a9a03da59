/** Plans the failovers and copies after which a cluster survives the loss of any one worker or zone, and decides their next step. */
package dev.redismaintenance.plan.repair;
