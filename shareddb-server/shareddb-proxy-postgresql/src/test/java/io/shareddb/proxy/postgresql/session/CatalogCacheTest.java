package io.shareddb.proxy.postgresql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.shareddb.proxy.WireProtocol;
import io.shareddb.proxy.postgresql.node.ProxyNode;
import io.shareddb.proxy.stats.ProxyMetrics;
import java.util.List;
import org.junit.jupiter.api.Test;

class CatalogCacheTest {
    @Test
    void loadFromAStoppedEngineDoesNotPinTheSessionsOfItsSuccessor() {
        PostgresHost host = new PostgresHost();
        ProxyNode node = ProxyNode.create(
                () -> {
                    throw new UnsupportedOperationException();
                },
                new WireProtocol.LoginPolicy(user -> true, false, "", () -> true, List::of),
                host,
                new ProxyMetrics(List.of()),
                new EmbeddedChannel().eventLoop());
        try {
            host.engineRunning = false;
            node.catalogs().load("shop").toCompletableFuture().join();
            host.engineRunning = true;

            assertThat(node.catalogs().get("shop", false)).isNull();
        } finally {
            node.close();
        }
    }
}
