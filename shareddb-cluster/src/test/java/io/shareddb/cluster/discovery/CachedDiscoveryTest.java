package io.shareddb.cluster.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.cluster.discovery.CachedDiscovery.DnsDirectory;
import io.shareddb.cluster.member.PeerAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

class CachedDiscoveryTest {
    private final PeerAddress first = new PeerAddress("10.0.0.1", 7071);
    private final PeerAddress second = new PeerAddress("10.0.0.2", 7071);
    private int recordCount;
    private int lookups;
    private long nanos;
    private final CachedDiscovery discovery = new CachedDiscovery(
            new DnsDirectory("db.example", 7071, this::resolve), Duration.ofSeconds(15), () -> nanos);

    private InetAddress[] resolve(String name) throws UnknownHostException {
        lookups++;
        if (recordCount == 0) {
            throw new UnknownHostException(name);
        }
        InetAddress[] addresses = new InetAddress[recordCount];
        for (int i = 0; i < recordCount; i++) {
            addresses[i] = InetAddress.getByAddress(new byte[] {10, 0, 0, (byte) (i + 1)});
        }
        return addresses;
    }

    @Test
    void everyAddressOfANameIsANode() {
        recordCount = 2;
        assertThat(discovery.addresses()).containsExactlyInAnyOrder(first, second);
    }

    @Test
    void lookupIsRepeatedOnlyAfterTtl() {
        assertThat(discovery.addresses()).isEmpty();
        recordCount = 2;
        assertThat(discovery.addresses()).isEmpty();
        nanos += Duration.ofSeconds(16).toNanos();
        assertThat(discovery.addresses()).hasSize(2);
        assertThat(lookups).isEqualTo(2);
    }

    @Test
    void lastResultIsUsedWhileLookupsFail() {
        recordCount = 2;
        Set<PeerAddress> found = discovery.addresses();
        recordCount = 0;
        nanos += Duration.ofSeconds(16).toNanos();
        assertThat(discovery.addresses()).isEqualTo(found);
        recordCount = 1;
        nanos += Duration.ofSeconds(16).toNanos();
        assertThat(discovery.addresses()).containsExactly(first);
    }
}
