package io.shareddb.cluster.member;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.generators.SCrypt;

/**
 * What makes a node one of ours. The secret itself never leaves this class: each use gets its own key from it, so that
 * none can be turned against another. Immutable, thread-safe.
 *
 * <p>People choose secrets, and a listener may try guesses on what nodes prove to each other. So the key comes from
 * scrypt, which makes each guess slow, with the cluster's name as the salt, which makes guesses for one cluster
 * worthless for others. A secret of the form {@code key:} and 64 hexadecimal digits declares itself a random 256-bit
 * key. Such a key cannot be guessed, so HKDF-Extract replaces scrypt and the node starts faster.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7914">RFC 7914 (scrypt)</a>
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5869">RFC 5869 (HKDF), with SHA-256</a>
 */
public final class ClusterSecret {
    /** What a key is for. The labels are part of the protocol between nodes. */
    public enum Purpose {
        NODE_AUTHORITY("node authority"),
        PEER_LOGIN("peer login"),
        BROWSER_SESSIONS("browser sessions"),
        SECRET_STORE("secret store"),
        AUDIT_LOG("audit log"),
        IDEMPOTENCY_KEYS("idempotency keys"),
        FINGERPRINT("fingerprint");

        private final String label;

        Purpose(String label) {
            this.label = label;
        }
    }

    /** The number changes with the function or its costs: nodes of two versions do not know each other. */
    private static final String SALT_PREFIX = "shareddb cluster secret 2 ";

    // 16 MB, which an operator's small heap has room for, and five passes
    private static final int COST = 1 << 14;
    private static final int BLOCK_SIZE = 8;
    private static final int PASSES = 5;
    private static final int KEY_BYTES = 32;

    private static final Pattern RANDOM_KEY = Pattern.compile("key:[0-9a-f]{64}");

    private final byte[] pseudoRandomKey;

    /**
     * Takes the secret that all nodes were given. Unless it is a random key, this takes some tenths of a second of a
     * processor: call it once, and not on an event loop.
     *
     * @param secret at least one character; the longer and the more random, the better
     * @param clusterName the same on all nodes
     */
    public ClusterSecret(String secret, String clusterName) {
        if (secret.isEmpty()) {
            throw new IllegalArgumentException("cluster secret: empty (expected: at least one character)");
        }
        byte[] text = secret.getBytes(StandardCharsets.UTF_8);
        byte[] salt = (SALT_PREFIX + clusterName).getBytes(StandardCharsets.UTF_8);
        pseudoRandomKey = RANDOM_KEY.matcher(secret).matches()
                ? hmacSha256(salt, text)
                : SCrypt.generate(text, salt, COST, BLOCK_SIZE, PASSES, KEY_BYTES);
    }

    /** Returns a new secret that is a random key. */
    public static String generate(SecureRandom random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return "key:" + HexFormat.of().formatHex(key);
    }

    /** 32 bytes, the same on every node with this secret; a fresh copy. */
    public byte[] key(Purpose purpose) {
        byte[] label = purpose.label.getBytes(StandardCharsets.UTF_8);
        byte[] block = new byte[label.length + 1];
        System.arraycopy(label, 0, block, 0, label.length);
        block[label.length] = 1; // HKDF-Expand: the first and only block
        return hmacSha256(pseudoRandomKey, block);
    }

    private static byte[] hmacSha256(byte[] key, byte[] message) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac.doFinal(message);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is part of every JDK", e);
        }
    }

    @Override
    public String toString() {
        return "ClusterSecret";
    }
}
