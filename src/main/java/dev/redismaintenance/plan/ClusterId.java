package dev.redismaintenance.plan;

/** Tells the clusters of a namespace apart within one operator process. It is never stored. */
public record ClusterId(long number) {}
