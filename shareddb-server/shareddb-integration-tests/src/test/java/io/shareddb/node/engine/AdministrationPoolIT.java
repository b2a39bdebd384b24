package io.shareddb.node.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.mysql.cj.jdbc.JdbcConnection;
import com.zaxxer.hikari.HikariDataSource;
import com.zaxxer.hikari.HikariPoolMXBean;
import io.shareddb.engine.Credentials;
import io.shareddb.engine.EngineException;
import io.shareddb.engine.mysql.AdminPoolFactory;
import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.DataSourceFactory;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

@SharedDbTest(nodes = 1)
@Tag(Tags.CI)
class AdministrationPoolIT {
    @Test
    void reservedPoolConnectsBeforeItIsUsed(TestCluster cluster) throws Exception {
        Credentials account = new Credentials(cluster.user(), cluster.password());
        try (DataSourceFactory.Connections pool =
                new AdminPoolFactory().reserve("127.0.0.1", cluster.leader().enginePort(), account)) {
            HikariPoolMXBean state =
                    pool.dataSource().unwrap(HikariDataSource.class).getHikariPoolMXBean();
            Poll.until("the pool is full", Duration.ofMinutes(1), () -> state.getIdleConnections() == 8);
        }
    }

    @Test
    void discardedSessionAndClosedPoolLogNoStackTrace(TestCluster cluster) {
        Logger hikari = (Logger) LoggerFactory.getLogger("com.zaxxer.hikari.pool.ProxyConnection");
        Level level = hikari.getLevel();
        ListAppender<ILoggingEvent> messages = new ListAppender<>();
        messages.start();
        hikari.addAppender(messages);
        hikari.setLevel(Level.WARN); // An embedding program does not silence this logger.
        Credentials account = new Credentials(cluster.user(), cluster.password());
        try {
            AdminSession running;
            try (DataSourceFactory.Connections pool =
                    new AdminPoolFactory().open("127.0.0.1", cluster.leader().enginePort(), account)) {
                for (int round = 0; round < 10; round++) { // The pool has eight connections.
                    try (AdminSession session = AdminSession.open(pool.dataSource())) {
                        assertThat(session.value("SELECT @changed IS NULL")).isEqualTo("1");
                        session.execute("SET @changed = 1");
                        session.discardOnClose();
                    }
                }
                running = AdminSession.open(pool.dataSource());
            }

            assertThat(catchThrowable(() -> running.execute("DO 0"))).isInstanceOf(EngineException.class);
            assertThat(messages.list).isEmpty();
        } finally {
            hikari.detachAppender(messages);
            hikari.setLevel(level);
        }
    }

    @Test
    void closingThePoolFailsSessionsOnlyWithEngineException(TestCluster cluster) throws Exception {
        int port = cluster.leader().enginePort();
        Credentials account = new Credentials(cluster.user(), cluster.password());
        for (int round = 0; round < 50; round++) {
            DataSourceFactory.Connections pool = new AdminPoolFactory().open("127.0.0.1", port, account);
            AdminSession session = AdminSession.open(pool.dataSource(), Duration.ofSeconds(30));
            Connection driver = session.connection().unwrap(JdbcConnection.class);
            Thread closer = new Thread(pool::close);
            closer.start();
            while (closer.isAlive() && !driver.isClosed()) {
                Thread.onSpinWait();
            }
            Throwable failure = catchThrowable(session::close);
            closer.join();

            assertThat(Stream.ofNullable(failure)).hasOnlyElementsOfType(EngineException.class);
        }
    }
}
