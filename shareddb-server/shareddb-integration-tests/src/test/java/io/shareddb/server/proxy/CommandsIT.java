package io.shareddb.server.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.junit.internal.Poll;
import io.shareddb.protocol.auth.CachingSha2Password;
import io.shareddb.protocol.auth.NativePassword;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.proxy.stats.ProxyCounter;
import io.shareddb.proxy.stats.ProxyMetrics;
import io.shareddb.server.proxy.RawClient.ReceivedPacket;
import io.shareddb.testing.Tags;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests every command with several sets of client capabilities. On both nodes, the response packets must equal the
 * engine's, byte for byte.
 */
@SuppressWarnings("NullAway.Init") // Initialized by start().
@Tag(Tags.CI)
class CommandsIT {
    /** The capability sets of different kinds of clients. */
    @SuppressWarnings("ImmutableEnumChecker") // Capabilities is a record that holds only a number.
    enum ClientProfile {
        OLD(Capabilities.NONE),
        DEPRECATE_EOF(Capabilities.of(Capability.DEPRECATE_EOF)),
        ATTRIBUTES(Capabilities.of(Capability.DEPRECATE_EOF, Capability.QUERY_ATTRIBUTES)),
        MARIADB(Capabilities.of(Capability.DEPRECATE_EOF, Capability.MARIADB_EXTENDED_METADATA)),
        MARIADB_OLD(Capabilities.of(Capability.MARIADB_EXTENDED_METADATA));

        final Capabilities capabilities;

        ClientProfile(Capabilities extra) {
            Capabilities all = extra.with(
                    Capability.LONG_FLAG,
                    Capability.TRANSACTIONS,
                    Capability.MULTI_RESULTS,
                    Capability.PS_MULTI_RESULTS,
                    Capability.LOCAL_FILES);
            capabilities = extra.has(Capability.MARIADB_EXTENDED_METADATA) ? all : all.with(Capability.LONG_PASSWORD);
        }
    }

    private static final Pattern EOF_AFTER_DEFINITIONS =
            Pattern.compile("(:03646566[0-9a-f]*, )(\\d+:fe0000)[0-9a-f]{4}");

    private static final Pattern EOF = Pattern.compile("(\\d+:fe0000)[0-9a-f]{4}\\b");

    @TempDir
    static Path directory;

    private static TwoNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = TwoNodes.start(directory, TestProxy.config());
        nodes.executeOnBothEngines(
                "CREATE TABLE test.t (id INT PRIMARY KEY AUTO_INCREMENT, a VARCHAR(100) DEFAULT 'some', b BLOB,"
                        + " c DATETIME)",
                "INSERT INTO test.t (a, b, c) VALUES ('one', 'x', '2000-01-01'), ('two', NULL, NULL), ('three',"
                        + " 'z', NULL)",
                "CREATE PROCEDURE test.p(IN i INT, OUT o INT) BEGIN SELECT i; SET o = i + 1; SELECT a FROM t"
                        + " ORDER BY id; END");
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static RawClient connect(int port, ClientProfile profile) throws Exception {
        return RawClient.connect(port, profile.capabilities, Map.of());
    }

    private static byte[] bytes(String hex) {
        return ByteBufUtil.decodeHexDump(hex.replace(" ", ""));
    }

    private static byte[] statementBody(long id, String hex) {
        ByteBuf out = Unpooled.buffer().writeIntLE((int) id).writeBytes(bytes(hex));
        return ByteBufUtil.getBytes(out);
    }

    private static long statementId(List<ReceivedPacket> prepared) {
        return prepared.get(0).buffer().getUnsignedIntLE(1);
    }

    /** Formats the response without its statement id, which differs between servers. */
    private static String withoutId(List<ReceivedPacket> prepared) {
        String id = String.format(Locale.ROOT, "%08x", Integer.reverseBytes((int) statementId(prepared)));
        return prepared.toString().replaceFirst("1:00" + id, "1:00 id ");
    }

    /** Sends all commands in turn and returns a transcript of the responses. */
    private static List<String> runAllCommands(int port, ClientProfile profile) throws Exception {
        List<String> transcript = new ArrayList<>();
        try (RawClient client = connect(port, profile)) {
            transcript.add("ping " + client.request(CommandCode.PING, ""));
            transcript.add("fields " + client.request(CommandCode.FIELD_LIST, "t\0%"));
            transcript.add("fields of unknown table " + client.request(CommandCode.FIELD_LIST, "nothing\0"));
            transcript.add(
                    "statistics " + client.request(CommandCode.STATISTICS, "").size());
            transcript.add("processes "
                    + (client.request(CommandCode.PROCESS_INFO, "")
                                    .get(0)
                                    .buffer()
                                    .getUnsignedByte(0)
                            == ErrPacket.HEADER));
            transcript.add("refresh " + client.request(CommandCode.REFRESH, bytes("10")));
            transcript.add("multi-statements disabled " + client.query("SELECT 1; SELECT 2"));
            transcript.add("on " + client.request(CommandCode.SET_OPTION, bytes("0000")));
            transcript.add("multi-statements "
                    + client.query("SELECT 1; SELECT a FROM t WHERE id = 9; DO 1; SELECT 'x', NULL, 3.5"));
            transcript.add("multi-statements with an error " + client.query("SELECT 1; SELECT nonsense; SELECT 2"));
            transcript.add("off " + client.request(CommandCode.SET_OPTION, bytes("0100")));
            transcript.add("multi-statements disabled again " + client.query("SELECT 1; SELECT 2"));
            transcript.add("use " + client.request(CommandCode.INIT_DB, "mysql") + client.query("SELECT DATABASE()"));
            transcript.add("use unknown database " + client.request(CommandCode.INIT_DB, "nowhere")
                    + client.request(CommandCode.INIT_DB, "test"));
            transcript.add("procedure " + client.query("CALL p(7, @o)") + client.query("SELECT @o"));
            transcript.add("empty " + client.query("SELECT * FROM t WHERE id < 0"));
            transcript.add("transaction " + client.query("BEGIN") + client.query("UPDATE t SET a = 'x'")
                    + client.query("SELECT * FROM t") + client.query("ROLLBACK"));
            runPreparedStatementCommands(client, transcript);
            transcript.add("reset " + client.request(CommandCode.RESET_CONNECTION, "")
                    + client.query("SELECT @o, DATABASE()"));
        }
        return transcript;
    }

    private static void runPreparedStatementCommands(RawClient client, List<String> transcript) throws Exception {
        List<ReceivedPacket> select =
                client.request(CommandCode.STMT_PREPARE, "SELECT id, a, b, c FROM t WHERE id > ? AND a <> ?");
        long id = statementId(select);
        transcript.add("prepare " + withoutId(select));
        String parameterCount = client.sendsAttributes() ? "02" : "";
        String emptyName = client.sendsAttributes() ? "00" : "";
        String types = "01 0300" + emptyName + "fd00" + emptyName; // The types are INT and VAR_STRING.
        // No parameter is NULL. The values are 0 and "two".
        String values = parameterCount + "00" + types + "00000000 03 74776f";
        transcript.add(
                "execute " + client.request(CommandCode.STMT_EXECUTE, statementBody(id, "00 01000000" + values)));
        transcript.add("again "
                + client.request(
                        CommandCode.STMT_EXECUTE,
                        statementBody(id, "00 01000000" + parameterCount + "00 00 01000000 03 74776f")));
        transcript.add("cursor " + client.request(CommandCode.STMT_EXECUTE, statementBody(id, "01 01000000" + values)));
        transcript.add("fetch " + client.request(CommandCode.STMT_FETCH, statementBody(id, "01000000")));
        transcript.add("fetch remaining " + client.request(CommandCode.STMT_FETCH, statementBody(id, "05000000")));
        client.sendCommand(CommandCode.STMT_SEND_LONG_DATA, statementBody(id, "0100 7477"));
        client.sendCommand(CommandCode.STMT_SEND_LONG_DATA, statementBody(id, "0100 6f"));
        transcript.add("long data "
                + client.request(
                        CommandCode.STMT_EXECUTE,
                        statementBody(id, "00 01000000" + parameterCount + "00" + types + "00000000")));
        transcript.add("reset " + client.request(CommandCode.STMT_RESET, statementBody(id, "")));
        client.sendCommand(CommandCode.STMT_CLOSE, statementBody(id, ""));
        List<ReceivedPacket> call = client.request(CommandCode.STMT_PREPARE, "CALL p(?, ?)");
        long callId = statementId(call);
        transcript.add("prepare call " + withoutId(call));
        transcript.add("out parameters "
                + client.request(
                        CommandCode.STMT_EXECUTE,
                        statementBody(
                                callId,
                                "00 01000000" + parameterCount + "02 01 0300" + emptyName + "0300" + emptyName
                                        + "05000000")));
        List<ReceivedPacket> withoutParameters = client.request(CommandCode.STMT_PREPARE, "DO 1");
        transcript.add("execute without parameters "
                + client.request(
                        CommandCode.STMT_EXECUTE, statementBody(statementId(withoutParameters), "00 01000000")));
        transcript.add("prepare without parameters " + withoutId(withoutParameters));
        transcript.add("prepare invalid " + client.request(CommandCode.STMT_PREPARE, "SELECT nonsense"));
    }

    @ParameterizedTest
    @EnumSource
    void responsesEqualThoseOfTheEngine(ClientProfile profile) throws Exception {
        List<String> expected = maskUnknownFlags(runAllCommands(nodes.leaderEngine.port(), profile));
        for (TestProxy proxy : nodes.proxies()) {
            List<String> actual = maskUnknownFlags(runAllCommands(proxy.port(), profile));
            for (int i = 0; i < expected.size(); i++) {
                assertThat(actual.get(i)).isEqualTo(expected.get(i));
            }
            assertThat(actual).hasSameSizeAs(expected);
        }
    }

    /**
     * Masks the status flags that the proxy cannot know when it inserts the EOF after the column definitions. The
     * engine sends a result's flags only at the end of the result. For clients that expect this EOF, MySQL sends the
     * flags for OUT parameters in no other packet.
     */
    private static List<String> maskUnknownFlags(List<String> transcript) {
        return transcript.stream()
                .map(line -> EOF_AFTER_DEFINITIONS.matcher(line).replaceAll("$1$2 status"))
                .map(line ->
                        line.startsWith("out parameters") ? EOF.matcher(line).replaceAll("$1 status") : line)
                .toList();
    }

    @Test
    void multiStatementOptionPinsTheSessionOnlyWhileEnabled() throws Exception {
        try (RawClient client = connect(nodes.follower.port(), ClientProfile.OLD)) {
            assertThat(pinReasons(client)).isEmpty();
            client.request(CommandCode.SET_OPTION, bytes("0000"));
            assertThat(pinReasons(client)).isEqualTo("protocol_option");
            client.request(CommandCode.SET_OPTION, bytes("0100"));
            assertThat(pinReasons(client)).isEmpty();
        }
    }

    private static String pinReasons(RawClient client) throws Exception {
        for (ReceivedPacket row : client.query("SHOW SHAREDDB STATUS")) {
            String text = row.buffer().toString(StandardCharsets.ISO_8859_1);
            int offset = text.indexOf("session_pinned_by");
            if (offset == 1) {
                return text.substring(offset + "session_pinned_by".length() + 1);
            }
        }
        throw new AssertionError("the status has no row session_pinned_by");
    }

    @Test
    void commandsThatBypassTheLogAreRejectedByName() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = connect(proxy.port(), ClientProfile.DEPRECATE_EOF)) {
                // The binlog commands are supported, but these packets lack a body.
                for (int command : new int[] {0x12, 0x15, 0x1e}) {
                    assertThat(error(client.request(command, "")).number()).isEqualTo(1835);
                }
                for (int command : new int[] {0x08, 0x0d, 0x13, 0x14, 0x20, 0x21}) {
                    assertThat(error(client.request(command, "")).number()).isEqualTo(1235);
                }
                assertThat(error(client.request(CommandCode.REFRESH, bytes("80")))
                                .message())
                        .startsWith("COM_REFRESH of binlog or replica is not supported by Shared DB");
                for (int command : new int[] {0x00, 0x05, 0x06, 0x0b, 0x0f, 0x10, 0x1d, 0x7f, 0xfd, 0xfe}) {
                    assertThat(error(client.request(command, "")).number()).isEqualTo(1047);
                }
                assertThat(client.request(CommandCode.PING, "").get(0).body().unsignedByteAt(0))
                        .isZero();
            }
        }
    }

    private static ErrPacket error(List<ReceivedPacket> response) {
        return ErrPacket.read(response.get(response.size() - 1).buffer());
    }

    @Test
    void changeUserRequestsAMethodThatTheClientSupports() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = connect(proxy.port(), ClientProfile.DEPRECATE_EOF)) {
                for (String method : List.of(CachingSha2Password.NAME, NativePassword.NAME)) {
                    assertThat(client.changeUser(45, method)).isEqualTo(method);
                }
            }
        }
    }

    @Test
    void changeUserAcceptsAResponseToTheGreetingNonce() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = connect(proxy.port(), ClientProfile.DEPRECATE_EOF)) {
                assertThat(client.changeUserWithAuthResponse()).isTrue();
                assertThat(client.changeUserWithAuthResponse()).isTrue();
            }
        }
    }

    @Test
    void changeUserDelaysPasswordGuessing() throws Exception {
        ProxyMetrics metrics = nodes.leader.proxy.metrics();
        long deniedBefore = metrics.count(ProxyCounter.DENIED_LOGINS);
        int port = nodes.leader.port();
        try (RawClient guesser = connect(port, ClientProfile.DEPRECATE_EOF);
                RawClient next = connect(port, ClientProfile.DEPRECATE_EOF)) {
            assertThat(next.changeUserWithAuthResponse()).isTrue();
            long startNanos = System.nanoTime();
            guesser.changeUserWithWrongResponse(false);
            if (next.changeUserWithAuthResponse()) {
                assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(99));
            }
        }
        try (RawClient outdatedNonce = connect(port, ClientProfile.DEPRECATE_EOF)) {
            outdatedNonce.changeUserWithWrongResponse(true);
        }
        assertThat(metrics.count(ProxyCounter.DENIED_LOGINS)).isEqualTo(deniedBefore);
        Poll.until("first responses count again", Duration.ofSeconds(30), () -> {
            try (RawClient later = connect(port, ClientProfile.DEPRECATE_EOF)) {
                return later.changeUserWithAuthResponse();
            }
        });
    }

    @Test
    void changeUserAcceptsAnyCollation() throws Exception {
        String collationSource =
                "information_schema.collations WHERE collation_name LIKE 'utf8mb4%' AND id > 255 ORDER BY id LIMIT 1";
        int id = Integer.parseInt(nodes.leaderEngine.queryValue("SELECT id FROM " + collationSource));
        String name = nodes.leaderEngine.queryValue("SELECT collation_name FROM " + collationSource);
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = connect(proxy.port(), ClientProfile.DEPRECATE_EOF)) {
                client.changeUser(id, NativePassword.NAME);
                assertThat(client.query("SELECT @@collation_connection").toString())
                        .contains(ByteBufUtil.hexDump(name.getBytes(StandardCharsets.US_ASCII)));
                assertThat(client.query("SELECT @@character_set_client").toString())
                        .contains(ByteBufUtil.hexDump("utf8mb4".getBytes(StandardCharsets.US_ASCII)));
            }
        }
    }

    @Test
    void aSessionMayKillItself() throws Exception {
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = connect(proxy.port(), ClientProfile.DEPRECATE_EOF)) {
                List<ReceivedPacket> interrupted = client.query("KILL QUERY CONNECTION_ID()");
                assertThat(error(interrupted).number()).isEqualTo(1317);
                assertThat(interrupted.get(0).sequence()).isEqualTo(1);
                List<ReceivedPacket> killed = client.query("KILL CONNECTION_ID();");
                assertThat(error(killed).number()).isEqualTo(1927);
                assertThat(killed.get(0).sequence()).isEqualTo(1);
            }
        }
    }

    @Test
    void connectionAttributesReachTheEngine() throws Exception {
        Capabilities capabilities = ClientProfile.DEPRECATE_EOF.capabilities.with(Capability.CONNECT_ATTRS);
        Map<String, String> attributes = Map.of("program_name", "the test", "shareddb_account", "nobody");
        for (TestProxy proxy : nodes.proxies()) {
            try (RawClient client = RawClient.connect(proxy.port(), capabilities, attributes)) {
                client.query("BEGIN"); // Routes the session to the leader.
                String rows = client
                        .query("SELECT ATTR_NAME, ATTR_VALUE FROM performance_schema.session_account_connect_attrs"
                                + " WHERE PROCESSLIST_ID = CONNECTION_ID()")
                        .stream()
                        .map(row -> row.buffer().toString(StandardCharsets.ISO_8859_1))
                        .toList()
                        .toString();
                assertThat(rows).doesNotContain("shareddb_account");
                if (!nodes.leaderEngine
                        .queryValue("SELECT @@performance_schema")
                        .equals("0")) {
                    assertThat(rows).contains("the test");
                }
            }
        }
    }
}
