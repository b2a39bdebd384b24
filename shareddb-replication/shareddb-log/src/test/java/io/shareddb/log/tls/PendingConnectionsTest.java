package io.shareddb.log.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingConnectionsTest {
    @Test
    void floodFromOneAddressClosesOnlyItsOwnOldestConnections() {
        PendingConnections pending = new PendingConnections(3);
        List<Integer> closed = new ArrayList<>();
        for (int port : List.of(1, 2, 3, 4, 5)) {
            pending.add(
                    new InetSocketAddress(port == 1 ? "192.0.2.1" : "192.0.2.2", port),
                    () -> true,
                    () -> closed.add(port));
        }
        assertThat(closed).containsExactly(2, 3);
    }
}
