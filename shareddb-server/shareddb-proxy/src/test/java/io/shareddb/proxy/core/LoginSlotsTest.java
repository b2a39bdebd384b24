package io.shareddb.proxy.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LoginSlotsTest {
    private static final int SLOTS = 1000;

    private final LoginSlots slots = new LoginSlots();
    private long nextId;

    private void flood(int host) throws UnknownHostException {
        InetAddress address = InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host});
        while (slots.hasRoomForUnknownAddress(address, SLOTS)) {
            slots.acquire(nextId++, Optional.of(address));
        }
    }

    @Test
    void unknownAddressesLeaveRoomForClientsAndPeers() throws UnknownHostException {
        flood(1);
        assertThat(slots.usedSlots()).isBetween(1, SLOTS / 10 + 1);
        for (int host = 2; host < 100; host++) {
            flood(host);
        }
        assertThat(slots.usedSlots()).isEqualTo(SLOTS / 2 + 1);
        LongStream.range(0, nextId).forEach(slots::release);
        assertThat(slots.hasRoomForUnknownAddress(InetAddress.getLoopbackAddress(), SLOTS))
                .isTrue();
    }
}
