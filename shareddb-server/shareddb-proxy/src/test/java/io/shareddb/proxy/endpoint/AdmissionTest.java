package io.shareddb.proxy.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.proxy.config.AddressAllowList;
import io.shareddb.proxy.config.ProxyConfig;
import io.shareddb.proxy.endpoint.Admission.Refusal;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class AdmissionTest {
    private static final InetAddress LOCAL = InetAddress.getLoopbackAddress();

    private long nextId;

    private static Admission admission(int maxConnections, int maxPerAddress, int maxUnauthenticated) {
        ProxyConfig config = ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("127.0.0.0/8")).toBuilder()
                .limits(new ProxyConfig.Limits(maxConnections, maxPerAddress, maxUnauthenticated, 1 << 20))
                .build();
        return new Admission(() -> config, new ProxyMetrics(List.of()));
    }

    /** Opens connections until one is refused, and returns the number of the others. */
    private int flood(Admission admission, Origin port, InetAddress address) {
        int opened = 0;
        while (admission.open(nextId, port, address)) {
            nextId++;
            opened++;
        }
        return opened;
    }

    private static InetAddress unknown(int host) throws UnknownHostException {
        return InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) host});
    }

    @Test
    void unknownAddressesLeaveRoomForClients() throws UnknownHostException {
        Admission admission = admission(6000, 0, 1000);
        assertThat(flood(admission, Origin.CLIENT, unknown(1))).isEqualTo(101);
        for (int host = 2; host < 100; host++) {
            flood(admission, Origin.CLIENT, unknown(host));
        }
        assertThat(flood(admission, Origin.CLIENT, LOCAL)).isEqualTo(499);
        LongStream.range(0, nextId).forEach(admission::release);
        assertThat(flood(admission, Origin.CLIENT, unknown(1))).isEqualTo(101);
    }

    @Test
    void oneAllowedAddressCannotTakeAllSlotsForLogins() throws UnknownHostException {
        Admission admission = admission(6000, 0, 1000);
        assertThat(flood(admission, Origin.CLIENT, InetAddress.getByAddress(new byte[] {127, 0, 0, 2})))
                .isEqualTo(1000);
        assertThat(flood(admission, Origin.CLIENT, LOCAL)).isEqualTo(100);
    }

    @Test
    void peersAndClientsDoNotTakeEachOthersSlots() throws UnknownHostException {
        Admission admission = admission(2, 0, 1000);
        for (int peer = 1; peer <= 10; peer++) {
            assertThat(admission.open(-peer, Origin.PEER, unknown(200))).isTrue();
        }
        assertThat(flood(admission, Origin.CLIENT, LOCAL)).isEqualTo(4);
        assertThat(admission.open(-11, Origin.PEER, unknown(200))).isTrue();
    }

    @Test
    void reserveOfTheApiIsBoundedAndSeparateFromTheSlotsOfClients() {
        Admission admission = admission(2, 0, 1000);
        assertThat(flood(admission, Origin.CLIENT, LOCAL)).isEqualTo(4);
        assertThat(flood(admission, Origin.API, LOCAL)).isEqualTo(Admission.API_RESERVE);
        assertThat(admission.logIn(nextId - 1, Origin.API)).isEmpty();
        admission.release(0);
        assertThat(flood(admission, Origin.CLIENT, LOCAL)).isEqualTo(1);
    }

    @Test
    void clientOnThePortOfTheApiCountsAsAClient() {
        Admission admission = admission(10, 1, 1000);
        flood(admission, Origin.API, LOCAL);
        assertThat(admission.logIn(0, Origin.CLIENT)).isEmpty();
        assertThat(admission.logIn(1, Origin.CLIENT)).contains(Refusal.TOO_MANY_FROM_ADDRESS);
    }

    @Test
    void repeatedLoginCountsOnceAndLoginAfterTheCloseNever() {
        Admission admission = admission(1, 0, 1000);
        flood(admission, Origin.CLIENT, LOCAL);
        assertThat(admission.logIn(0, Origin.CLIENT)).isEmpty();
        assertThat(admission.logIn(0, Origin.CLIENT)).isEmpty();
        assertThat(admission.logIn(1, Origin.CLIENT)).contains(Refusal.TOO_MANY_CONNECTIONS);
        admission.release(0);
        assertThat(admission.logIn(0, Origin.CLIENT)).isPresent();
        assertThat(admission.clientCount()).isZero();
    }

    @Test
    void remoteAddressIsKnownOnlyIfItIsAllowed() throws UnknownHostException {
        ProxyConfig config = ProxyConfig.of("127.0.0.1", 0, AddressAllowList.parse("10.0.0.1"));
        Admission admission = new Admission(() -> config, new ProxyMetrics(List.of()));

        assertThat(admission.isKnown(InetAddress.getByAddress(new byte[] {10, 0, 0, 1})))
                .isTrue();
        assertThat(admission.isKnown(unknown(2))).isFalse();
    }
}
