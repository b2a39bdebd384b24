package io.shareddb.api.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class AeadCipherTest {
    private static final byte[] OLD_KEY = new byte[32];
    private static final byte[] NEW_KEY = key();
    private static final byte[] PLAINTEXT = {1, 2, 3};

    private static byte[] key() {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 7);
        return key;
    }

    @Test
    void decryptsWithPreviousKeyUntilItIsRemoved() {
        byte[] encrypted = new AeadCipher(List.of(OLD_KEY)).encrypt(PLAINTEXT, "secret 1 x");
        AeadCipher withBothKeys = new AeadCipher(List.of(NEW_KEY, OLD_KEY));
        assertThat(withBothKeys.decrypt(encrypted, "secret 1 x")).contains(PLAINTEXT);
        assertThat(withBothKeys.usesCurrentKey(encrypted, "secret 1 x")).isFalse();
        byte[] reencrypted = withBothKeys.encrypt(PLAINTEXT, "secret 1 x");
        assertThat(new AeadCipher(List.of(NEW_KEY)).decrypt(reencrypted, "secret 1 x"))
                .contains(PLAINTEXT);
        assertThat(new AeadCipher(List.of(NEW_KEY)).decrypt(encrypted, "secret 1 x"))
                .isEmpty();
    }

    @Test
    void rejectsSubstitutedTruncatedOrModifiedData() {
        AeadCipher cipher = new AeadCipher(List.of(OLD_KEY));
        byte[] encrypted = cipher.encrypt(PLAINTEXT, "secret 1 x");
        assertThat(cipher.decrypt(encrypted, "secret 1 y")).isEmpty();
        assertThat(cipher.decrypt(Arrays.copyOf(encrypted, 20), "secret 1 x")).isEmpty();
        encrypted[14] ^= 1;
        assertThat(cipher.decrypt(encrypted, "secret 1 x")).isEmpty();
    }
}
