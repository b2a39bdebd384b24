package io.shareddb.cluster.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.shareddb.cluster.member.ClusterSecret.Purpose;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class ClusterSecretTest {
    private static final ClusterSecret SECRET = new ClusterSecret("geheim", "shop");

    @Test
    void eachPurposeHasItsOwnKeyThatAllNodesShare() {
        ClusterSecret otherNode = new ClusterSecret("geheim", "shop");
        assertThat(SECRET.key(Purpose.PEER_LOGIN)).hasSize(32).isEqualTo(otherNode.key(Purpose.PEER_LOGIN));
        assertThat(SECRET.key(Purpose.PEER_LOGIN)).isNotEqualTo(SECRET.key(Purpose.NODE_AUTHORITY));
        assertThat(SECRET.key(Purpose.PEER_LOGIN))
                .isNotEqualTo(new ClusterSecret("geheiM", "shop").key(Purpose.PEER_LOGIN))
                .isNotEqualTo(new ClusterSecret("geheim", "office").key(Purpose.PEER_LOGIN));
    }

    /** Pins the key derivation. If it changed, nodes of the same release could not authenticate each other. */
    @Test
    void keyIsDerivedWithScryptAndClusterName() {
        assertThat(HexFormat.of().formatHex(SECRET.key(Purpose.NODE_AUTHORITY)))
                .isEqualTo("88d5dd612fe4914f774a1f680ca482beb357c525eb38cd71a413b023cb8bd30b");
    }

    @Test
    void toStringHidesSecret() {
        assertThat(SECRET.toString()).doesNotContain("geheim");
    }

    @Test
    void emptySecretIsRejected() {
        assertThatThrownBy(() -> new ClusterSecret("", "shop")).isInstanceOf(IllegalArgumentException.class);
    }

    /** The expected key was computed with Python's hmac module, following RFC 5869. */
    @Test
    void randomKeyUsesOnlyHkdf() {
        ClusterSecret secret = new ClusterSecret("key:" + "0123456789abcdef".repeat(4), "shop");

        assertThat(secret.key(ClusterSecret.Purpose.PEER_LOGIN))
                .asHexString()
                .isEqualToIgnoringCase("112e35a088e2f4fe9f3f7d2168b9662aeb14b351950146193360ce5163e4916b");
        assertThat(ClusterSecret.generate(new SecureRandom())).matches("key:[0-9a-f]{64}");
    }
}
