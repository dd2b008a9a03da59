package dev.redismaintenance.server.wire;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses private keys. Java reads only PKCS#8, but cert-manager, Helm and {@code openssl} write older formats by default: PKCS#1 for RSA
 * (RFC 8017, A.1.2) and SEC 1 for EC (RFC 5915). Errors are thrown as in {@link PemFiles}.
 */
final class PrivateKeys {
    private static final List<String> ALGORITHMS = List.of("RSA", "EC", "EdDSA");
    private static final String GARBLED = "is garbled: its PEM block holds no private key";

    /** A PKCS#1 key has one version field, followed by eight numbers. */
    private static final int VERSION_FIELDS = 1;

    private static final int RSA_NUMBERS = 8;

    private static final int OCTETS = 0x04;
    private static final int CURVE = 0xA0;
    private static final int LONG_FORM = 0x80;

    private PrivateKeys() {}

    static PrivateKey ofPkcs8(byte[] der) {
        for (String algorithm : ALGORITHMS) {
            try {
                return key(algorithm, new PKCS8EncodedKeySpec(der));
            } catch (GeneralSecurityException otherAlgorithm) {
                // each factory accepts only keys of its own algorithm, so try the next one
            }
        }
        throw new IllegalArgumentException(
                "is garbled, or a key of a kind other than RSA, EC (P-256, P-384, P-521) or Ed25519");
    }

    static PrivateKey ofPkcs1(byte[] der) {
        try {
            List<BigInteger> n = parts(der).stream()
                    .skip(VERSION_FIELDS)
                    .limit(RSA_NUMBERS)
                    .map(part -> new BigInteger(part.content()))
                    .toList();
            return key(
                    "RSA",
                    new RSAPrivateCrtKeySpec(
                            n.get(0), n.get(1), n.get(2), n.get(3), n.get(4), n.get(5), n.get(6), n.get(7)));
        } catch (GeneralSecurityException | IndexOutOfBoundsException | NumberFormatException e) {
            throw new IllegalArgumentException(GARBLED);
        }
    }

    /** @param curves the curves to use if the key names none, the likeliest first */
    static PrivateKey ofSec1(byte[] der, List<ECParameterSpec> curves) {
        List<Part> parts = parts(der);
        byte[] number = content(parts, OCTETS).orElseThrow(() -> new IllegalArgumentException(GARBLED));
        ECParameterSpec curve = content(parts, CURVE)
                .flatMap(PrivateKeys::curve)
                .or(() -> curves.stream().findFirst())
                .orElseThrow(() -> new IllegalArgumentException(
                        "is an EC key that names none of the curves P-256, P-384 and P-521:"
                                + " make one with openssl ecparam -name prime256v1 -genkey, and a certificate for it"));
        try {
            return key("EC", new ECPrivateKeySpec(new BigInteger(1, number), curve));
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(GARBLED);
        }
    }

    /** Returns the curve that {@code EC PARAMETERS} names, or empty if it has explicit parameters or Java does not know it. */
    static Optional<ECParameterSpec> curve(byte[] der) {
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
            parameters.init(der);
            return Optional.of(parameters.getParameterSpec(ECParameterSpec.class));
        } catch (GeneralSecurityException | IOException e) {
            return Optional.empty();
        }
    }

    private static PrivateKey key(String algorithm, KeySpec spec) throws GeneralSecurityException {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
    }

    /** One element of DER. */
    private record Part(int tag, byte[] content) {
        static Part next(ByteBuffer der) {
            int tag = der.get() & 0xFF;
            int length = der.get() & 0xFF;
            if (length >= LONG_FORM) {
                int bytes = length - LONG_FORM;
                length = 0;
                for (int i = 0; i < bytes; i++) {
                    length = length << Byte.SIZE | (der.get() & 0xFF);
                }
            }
            if (length < 0 || length > der.remaining()) {
                throw new BufferUnderflowException();
            }
            byte[] content = new byte[length];
            der.get(content);
            return new Part(tag, content);
        }
    }

    /** Returns the elements of the outer DER sequence. */
    private static List<Part> parts(byte[] der) {
        try {
            ByteBuffer inside = ByteBuffer.wrap(Part.next(ByteBuffer.wrap(der)).content());
            List<Part> parts = new ArrayList<>();
            while (inside.hasRemaining()) {
                parts.add(Part.next(inside));
            }
            return parts;
        } catch (BufferUnderflowException e) {
            throw new IllegalArgumentException(GARBLED);
        }
    }

    private static Optional<byte[]> content(List<Part> parts, int tag) {
        return parts.stream()
                .filter(part -> part.tag() == tag)
                .map(Part::content)
                .findFirst();
    }
}
