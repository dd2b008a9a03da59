package dev.redismaintenance.plan;

/** What a program wants to have drained: a whole worker, or one pod whose worker stays in service. */
public sealed interface DrainTarget {
    String name();

    /** Returns the name with its kind, for messages. */
    default String text() {
        return (this instanceof Pod ? "pod " : "worker ") + name();
    }

    record Worker(String name) implements DrainTarget {}

    record Pod(String name) implements DrainTarget {}
}
