package dev.redismaintenance.rest;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** A client of the REST API, identified only by its Kubernetes token. The token goes to the API server and nowhere else. */
final class Caller {
    /** The syntax of a Bearer token (RFC 6750). Other characters could inject a header into the request to the API server. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{1,16000}=*");

    private final String token;

    private Caller(String token) {
        this.token = token;
    }

    /** Parses {@code Bearer TOKEN}, or {@code Basic} with the token as the password and any user name. */
    static Optional<Caller> of(String authorization) {
        String[] words = authorization.strip().split(" +", 2);
        if (words.length < 2) {
            return Optional.empty();
        }
        Optional<String> token = switch (words[0].toLowerCase(Locale.ROOT)) {
            case "bearer" -> Optional.of(words[1]);
            case "basic" -> password(words[1]);
            default -> Optional.empty();
        };
        return token.filter(TOKEN.asMatchPredicate()).map(Caller::new);
    }

    private static Optional<String> password(String encoded) {
        try {
            String login = new String(Base64.getDecoder().decode(encoded.strip()), StandardCharsets.UTF_8);
            int colon = login.indexOf(':');
            return colon < 0 ? Optional.empty() : Optional.of(login.substring(colon + 1));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** Returns the Authorization header for the API server. It contains the token, so never log it. */
    String authorization() {
        return "Bearer " + token;
    }

    @Override
    public String toString() {
        return "a caller";
    }
}
