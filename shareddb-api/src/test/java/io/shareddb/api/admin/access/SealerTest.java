package io.shareddb.api.admin.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SealerTest {
    private static final byte[] OLD = new byte[32];
    private static final byte[] NEW = key();
    private static final byte[] PLAIN = {1, 2, 3};

    private static byte[] key() {
        byte[] key = new byte[32];
        Arrays.fill(key, (byte) 7);
        return key;
    }

    @Test
    void opensWhatTheFormerKeySealedWhileItKnowsIt() {
        byte[] sealed = new Sealer(List.of(OLD)).seal(PLAIN, "secret 1 x");
        Sealer both = new Sealer(List.of(NEW, OLD));
        assertThat(both.open(sealed, "secret 1 x")).contains(PLAIN);
        assertThat(both.isCurrent(sealed, "secret 1 x")).isFalse();
        byte[] again = both.seal(PLAIN, "secret 1 x");
        assertThat(new Sealer(List.of(NEW)).open(again, "secret 1 x")).contains(PLAIN);
        assertThat(new Sealer(List.of(NEW)).open(sealed, "secret 1 x")).isEmpty();
    }

    @Test
    void nothingCanBePutInThePlaceOfSomethingElse() {
        Sealer sealer = new Sealer(List.of(OLD));
        byte[] sealed = sealer.seal(PLAIN, "secret 1 x");
        assertThat(sealer.open(sealed, "secret 1 y")).isEmpty();
        assertThat(sealer.open(Arrays.copyOf(sealed, 20), "secret 1 x")).isEmpty();
        sealed[14] ^= 1;
        assertThat(sealer.open(sealed, "secret 1 x")).isEmpty();
    }
}
