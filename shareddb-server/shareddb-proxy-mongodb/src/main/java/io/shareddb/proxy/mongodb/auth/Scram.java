package io.shareddb.proxy.mongodb.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.shareddb.engine.mongodb.wire.BsonCursor;
import io.shareddb.engine.mongodb.wire.MalformedMessageException;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The SCRAM mechanisms. Messages are strings with one character per byte.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5802#section-3">RFC 5802, section 3</a>
 */
public enum Scram {
    SHA1("SHA-1"),
    SHA256("SHA-256");

    private static final Pattern SALT = Pattern.compile(",s=([^,]+),i=(\\d{1,6})(,|$)");

    private final String digest;

    Scram(String digest) {
        this.digest = digest;
    }

    static Optional<Scram> named(String mechanism) {
        return Arrays.stream(values())
                .filter(scram -> scram.mechanism().equals(mechanism))
                .findFirst();
    }

    String mechanism() {
        return "SCRAM-" + digest;
    }

    byte[] hash(byte[] bytes) {
        try {
            return MessageDigest.getInstance(digest).digest(bytes);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    byte[] hmac(byte[] key, String message) {
        try {
            Mac mac = Mac.getInstance("Hmac" + name());
            mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
            return mac.doFinal(message.getBytes(ISO_8859_1));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Combines {@code value} with the client's signature. This turns a client key into a proof, and vice versa. */
    byte[] mask(byte[] value, byte[] storedKey, String transcript) {
        byte[] result = hmac(storedKey, transcript);
        for (int i = 0; i < Math.min(result.length, value.length); i++) {
            result[i] ^= value[i];
        }
        return result;
    }

    /** Derives the salted password of SCRAM-SHA-256 with the salt in {@code transcript}. Takes milliseconds. */
    static byte[] saltPassword(String password, String transcript) {
        Matcher salt = SALT.matcher(transcript);
        if (!salt.find()) {
            throw new MalformedMessageException("the SCRAM challenge has no salt");
        }
        try {
            PBEKeySpec spec = new PBEKeySpec(
                    password.toCharArray(),
                    Base64.getDecoder().decode(salt.group(1)),
                    Integer.parseInt(salt.group(2)),
                    256);
            return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                    .generateSecret(spec)
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the message of a step, which is binary or a string in Base64. The result is empty if it is invalid. */
    static String payload(BsonCursor step) {
        BsonCursor payload = step.find("payload");
        try {
            String text = payload.string();
            return new String(
                    text.isEmpty() ? payload.binary() : Base64.getDecoder().decode(text), ISO_8859_1);
        } catch (IllegalArgumentException e) {
            return "";
        }
    }
}
