package dev.redismaintenance.webhook;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** What the token in the path of a call allows. */
enum TokenScope {
    /** The token of the first configuration. Its calls start maintenances. */
    FULL,
    /**
     * The token of the webhooks that fail closed. The API server quotes their URL in the error of a failed call, which
     * reaches the user and the events of a StatefulSet. It is a digest, so it does not reveal the first token.
     */
    CHECK_ONLY;

    /** Returns the path with this scope that belongs to a path of the first configuration. */
    String pathFor(String fullPath) {
        if (this == FULL) {
            return fullPath;
        }
        try {
            byte[] digest = MessageDigest.getInstance("SHA-256").digest(fullPath.getBytes(StandardCharsets.UTF_8));
            return "/" + HexFormat.of().formatHex(digest);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java lacks SHA-256", e);
        }
    }
}
