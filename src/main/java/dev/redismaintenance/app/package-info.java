/** The process, and what is wired to what. Read {@link dev.redismaintenance.operator.loop.MaintenanceLoop} first. */
package dev.redismaintenance.app;
