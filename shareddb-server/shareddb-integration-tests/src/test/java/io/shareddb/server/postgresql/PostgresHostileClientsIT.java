package io.shareddb.server.postgresql;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.postgresql.wire.FrontendMessages;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestDatabase;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.testing.Depth;
import io.shareddb.testing.Seed;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends malformed, oversized and abandoned requests to operators whose heap is far smaller than the requests. */
@OnPostgresCluster
@Tag(Tags.RANDOM)
class PostgresHostileClientsIT {
    private static final int ROUNDS = Depth.rounds("shareddb.hostile.rounds", 60, 20_000);

    private final TestDatabase database;
    private final TestNode node;
    private final long operatorPid;
    private final List<WireClient> attackers = new ArrayList<>();

    PostgresHostileClientsIT(TestCluster cluster, TestDatabase database) {
        this.database = database;
        this.node = cluster.follower();
        this.operatorPid = node.operatorPid();
    }

    private WireClient attacker() throws IOException {
        WireClient client = WireClient.open(node, database);
        attackers.add(client);
        return client;
    }

    @AfterEach
    void nodeStillServesAndRegainsItsBudgets() throws IOException {
        try (WireClient client = WireClient.open(node, database)) {
            client.succeed("CREATE TABLE t (n int)", "TABLE t");
            for (WireClient attacker : attackers) {
                attacker.close();
            }
            String large = "SELECT 1 -- " + "x".repeat(9 << 20);
            Poll.until(
                    "the budgets are free",
                    Duration.ofSeconds(30),
                    () -> client.parse("large", large).sync().contains("1"));
        }
        assertThat(node.operatorPid()).isEqualTo(operatorPid);
    }

    @Test
    void malformedMessagesGetAProtocolError() throws IOException {
        for (String hex : List.of("51ffffffff", "5100000003", "510000000578", "7900000004", "530000000500")) {
            WireClient client = attacker();
            client.output().writeBytes(HexFormat.of().parseHex(hex));
            assertThat(client.responses()).as(hex).containsExactly("FATAL 08P01");
        }
        try (WireClient client = new WireClient(node.clientPort())) {
            client.output().writeBytes("GET / HTTP/1.1\r\n\r\n".getBytes(UTF_8));
            assertThat(client.responses()).containsExactly("FATAL 08P01");
        }
    }

    @Test
    void mutatedConversationsEndOnlyTheirSessions() throws IOException {
        Random random = new Random(Seed.of(1));
        for (int round = 0; round < ROUNDS; round++) {
            try (WireClient client = WireClient.open(node, database)) {
                client.message('S').end();
                int start = client.output().writerIndex();
                client.parse("a", "SELECT generate_series(1, 9)")
                        .bind("p", "a")
                        .execute("p", 2)
                        .message('S')
                        .end();
                FrontendMessages.query(client.output(), "BEGIN; CREATE TEMP TABLE c (n int); COPY c FROM STDIN");
                client.message('d').int8('1').end();
                client.message('c').end();
                client.run("a")
                        .message('F')
                        .int32(2026)
                        .int16(0)
                        .int16(0)
                        .int16(0)
                        .end();
                for (int count = random.nextInt(3); count >= 0; count--) {
                    client.output()
                            .setByte(random.nextInt(start, client.output().writerIndex()), random.nextInt());
                }
                client.drain(Duration.ofMillis(50));
            }
        }
    }

    @Test
    void incompleteMessagesAndUnreadResultsAreBounded() throws IOException {
        for (int i = 0; i < 12; i++) {
            WireClient incomplete = attacker();
            incomplete.output().writeByte('Q').writeInt(10 << 20).writeZero(20_000);
            incomplete.flush();
            attacker().send((i % 2 == 0 ? "" : "BEGIN; ") + "SELECT repeat('x', 100000), generate_series(1, 100000)");
        }
    }

    @Test
    void preparedStatementsAreBounded() throws IOException {
        WireClient client = attacker();
        for (int i = 0; i < 40; i++) {
            client.parse("s" + i, "SELECT 1 -- " + "x".repeat(500_000));
        }
        assertThat(client.sync()).endsWith("ERROR 53200", "ready I");
    }
}
