package dev.redismaintenance.webhook;

/**
 * What one webhook of the configuration tells the API server about the operator. A missing field is an empty text.
 *
 * @param bundle the trusted certificates, as PEM
 */
record Registration(String bundle, String path) {
    /** Leaves out the path, which is the token. */
    @Override
    public String toString() {
        return "a registration";
    }
}
