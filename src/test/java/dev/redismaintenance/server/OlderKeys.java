package dev.redismaintenance.server;

import java.util.Arrays;
import java.util.Base64;

/** Converts PKCS#8 keys to the older formats that {@code openssl}, cert-manager and Helm write by default. */
public final class OlderKeys {
    private static final int SEQUENCE = 0x30;
    private static final int LONG_FORM = 0x80;

    private OlderKeys() {}

    /** Converts the PEM of a PKCS#8 key that Java wrote. A converted EC key does not name its curve. */
    public static String of(String pkcs8Pem) {
        byte[] key = inside(Base64.getMimeDecoder().decode(pkcs8Pem.replaceAll("-----.*-----", "")));
        // PKCS#1 has version 0, SEC 1 has version 1
        boolean rsa = key[header(key, 0) + 2] == 0;
        return Certificates.pem(rsa ? "RSA PRIVATE KEY" : "EC PRIVATE KEY", key);
    }

    /** Returns the key in its older format, which PKCS#8 wraps as a DER sequence at the very end of its bytes. */
    private static byte[] inside(byte[] der) {
        for (int i = 1; i < der.length; i++) {
            if (der[i] == SEQUENCE && header(der, i) + length(der, i) == der.length) {
                return Arrays.copyOfRange(der, i, der.length);
            }
        }
        throw new IllegalArgumentException("no key in this");
    }

    /** Returns the index at which the content of this element begins. */
    private static int header(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        return at + 2 + (first > LONG_FORM ? first - LONG_FORM : 0);
    }

    private static int length(byte[] der, int at) {
        int first = der[at + 1] & 0xFF;
        int length = first > LONG_FORM ? 0 : first;
        for (int i = at + 2; i < header(der, at) && i < der.length; i++) {
            length = length << Byte.SIZE | (der[i] & 0xFF);
        }
        return length;
    }
}
