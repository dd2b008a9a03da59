package dev.redismaintenance.rest;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/** Who calls: known by a Kubernetes token alone, which is passed on to the API server and shown nowhere else. */
final class Caller {
    /** What may stand in a header after Bearer (RFC 6750). Whatever else were sent on could become a header of its own. */
    private static final Pattern TOKEN = Pattern.compile("[A-Za-z0-9._~+/-]{1,16000}=*");

    private final String token;

    private Caller(String token) {
        this.token = token;
    }

    /** Of {@code Authorization: Bearer TOKEN}, or of {@code Basic}, where the token is the password and the user's name means nothing. */
    static Optional<Caller> of(Optional<String> authorization) {
        return authorization
                .flatMap(header -> {
                    String[] words = header.strip().split(" +", 2);
                    String scheme = words[0].toLowerCase(Locale.ROOT);
                    if (words.length < 2) {
                        return Optional.empty();
                    }
                    return switch (scheme) {
                        case "bearer" -> Optional.of(words[1]);
                        case "basic" -> password(words[1]);
                        default -> Optional.<String>empty();
                    };
                })
                .filter(token -> TOKEN.matcher(token).matches())
                .map(Caller::new);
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

    /** For the API server's ears only. */
    String authorization() {
        return "Bearer " + token;
    }

    @Override
    public String toString() {
        return "a caller";
    }
}
