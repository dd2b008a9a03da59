package dev.redismaintenance.operator.connect;

/** The connection settings cannot be used. The message says what to fix. */
public final class InvalidConnection extends Exception {
    private static final long serialVersionUID = 1L;

    InvalidConnection(String message) {
        super(message);
    }
}
