package io.shareddb.cluster.member;

import io.shareddb.log.io.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.bouncycastle.crypto.generators.SCrypt;

/**
 * The shared secret with which nodes authenticate each other. The secret never leaves this class. A separate key is
 * derived for each purpose, so that no key can be misused for another purpose. Immutable and thread-safe.
 *
 * <p>Users may choose weak secrets, and an eavesdropper can test guesses against the proofs that nodes exchange. The
 * key is therefore derived with scrypt, which makes each guess slow. The cluster name is the salt, so guesses for one
 * cluster are useless for another.
 *
 * <p>A secret that consists of {@code key:} and 64 hexadecimal digits is treated as a random 256-bit key. Such a key
 * cannot be guessed, so HKDF-Extract replaces scrypt and the node starts faster.
 *
 * @see <a href="https://www.rfc-editor.org/rfc/rfc7914">RFC 7914 (scrypt)</a>
 * @see <a href="https://www.rfc-editor.org/rfc/rfc5869">RFC 5869 (HKDF), with SHA-256</a>
 */
public final class ClusterSecret {
    /** The purpose of a derived key. The labels are part of the protocol between nodes. */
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

    /**
     * The start of the salt. Its version number changes with the key derivation function or its cost. Nodes with
     * different versions cannot authenticate each other.
     */
    private static final String SALT_PREFIX = "shareddb cluster secret 2 ";

    // With these parameters, scrypt needs 16 MB, which fits in an operator's small heap.
    private static final int COST = 1 << 14;
    private static final int BLOCK_SIZE = 8;
    private static final int PASSES = 5;
    private static final int KEY_BYTES = 32;

    private static final Pattern RANDOM_KEY = Pattern.compile("key:[0-9a-f]{64}");

    private final byte[] pseudoRandomKey;

    /**
     * Derives the master key from the secret. Unless the secret is a random key, this takes a few tenths of a second of
     * CPU time, so call it once and never on an event loop.
     *
     * @param secret the secret of all nodes; at least one character, preferably long and random
     * @param clusterName the cluster name, which is the same on all nodes
     */
    public ClusterSecret(String secret, String clusterName) {
        if (secret.isEmpty()) {
            throw new IllegalArgumentException("cluster secret: empty (expected: at least one character)");
        }
        byte[] text = secret.getBytes(StandardCharsets.UTF_8);
        byte[] salt = (SALT_PREFIX + clusterName).getBytes(StandardCharsets.UTF_8);
        pseudoRandomKey = RANDOM_KEY.matcher(secret).matches()
                ? Sha256.hmac(salt, text)
                : SCrypt.generate(text, salt, COST, BLOCK_SIZE, PASSES, KEY_BYTES);
    }

    /** Returns a new secret that is a random key. */
    public static String generate(SecureRandom random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return "key:" + HexFormat.of().formatHex(key);
    }

    /** Returns the 32-byte key for {@code purpose} in a new array. Every node with this secret derives the same key. */
    public byte[] key(Purpose purpose) {
        byte[] label = purpose.label.getBytes(StandardCharsets.UTF_8);
        byte[] block = new byte[label.length + 1];
        System.arraycopy(label, 0, block, 0, label.length);
        block[label.length] = 1; // HKDF-Expand: the first and only block
        return Sha256.hmac(pseudoRandomKey, block);
    }

    @Override
    public String toString() {
        return "ClusterSecret";
    }
}
