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
 * The secret from which every operator pod derives the same token for each period of time. So a token is replaced without any agreement
 * among the pods, and it expires even while no operator runs.
 */
record TokenKey(String hex) {
    private static final int BYTES = 32;
    /** A key and a token have the same form. */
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

    /** Removes tokens from a text of others, such as a refusal that quotes the configuration. */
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

    /** Accepts the period before, which the API server may still use, and the one after, because another pod's clock may be ahead. */
    boolean accepts(String path, Instant now, Duration period) {
        byte[] shown = path.getBytes(StandardCharsets.UTF_8);
        boolean accepted = false;
        for (int offset = -1; offset <= 1; offset++) {
            String expected = path(now.plus(period.multipliedBy(offset)), period);
            accepted |= MessageDigest.isEqual(expected.getBytes(StandardCharsets.UTF_8), shown);
        }
        return accepted;
    }

    @Override
    public String toString() {
        return "a token key";
    }
}
