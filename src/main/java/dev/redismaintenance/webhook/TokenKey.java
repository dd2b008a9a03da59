package dev.redismaintenance.webhook;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * The secret key from which the operator derives the token in the webhook's URL path. That token proves that a caller
 * is the API server. Every operator pod derives the same token for each period of time. So the token changes without
 * any coordination among the pods, and it expires even while no operator runs.
 */
record TokenKey(String hex) {
    private static final int BYTES = 32;
    /** Matches both a key and a token, because each has 64 hexadecimal digits. */
    private static final Pattern FORM = Pattern.compile("[0-9a-f]{64}");

    private static final String ALGORITHM = "HmacSHA256";

    static TokenKey random() {
        byte[] key = new byte[BYTES];
        new SecureRandom().nextBytes(key);
        return new TokenKey(HexFormat.of().formatHex(key));
    }

    static Optional<TokenKey> parse(String text) {
        return Optional.of(text).filter(FORM.asMatchPredicate()).map(TokenKey::new);
    }

    /** Replaces the tokens in a text from outside, such as an error message that quotes the webhook's configuration. */
    static String redact(String text) {
        return FORM.matcher(text).replaceAll("TOKEN");
    }

    /** Returns the path of the webhook for the period that contains the given time. */
    String path(Instant time, Duration period) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(HexFormat.of().parseHex(hex), ALGORITHM));
            String number = Long.toString(time.toEpochMilli() / period.toMillis());
            return "/" + HexFormat.of().formatHex(mac.doFinal(number.getBytes(StandardCharsets.US_ASCII)));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java lacks " + ALGORITHM, e);
        }
    }

    /**
     * Returns whether the path is the token of the present, the previous or the next period. The API server may still
     * use the previous token, and an operator pod whose clock is ahead may already have registered the next token.
     */
    boolean accepts(TokenScope scope, String path, Instant now, Duration period) {
        byte[] shown = path.getBytes(StandardCharsets.UTF_8);
        boolean accepted = false;
        for (int offset = -1; offset <= 1; offset++) {
            String expected = scope.pathFor(path(now.plus(period.multipliedBy(offset)), period));
            accepted |= MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), shown);
        }
        return accepted;
    }

    @Override
    public String toString() {
        return "a token key";
    }
}
