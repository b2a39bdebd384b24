package io.shareddb.server.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mysql.dump.Spool;
import io.shareddb.engine.mysql.dump.SqlScript;
import io.shareddb.engine.mysql.flavor.StatementPolicy;
import io.shareddb.engine.mysql.flavor.mariadb.MariaDbFlavor;
import io.shareddb.engine.mysql.history.TransactionDecoder;
import io.shareddb.engine.mysql.sql.DdlParser;
import io.shareddb.engine.mysql.sql.MemoryTables;
import io.shareddb.engine.mysql.sql.TextTooLargeException;
import io.shareddb.protocol.binlog.Checksum;
import io.shareddb.protocol.binlog.FormatDescriptionEvent;
import io.shareddb.protocol.binlog.GtidSetCodec;
import io.shareddb.protocol.binlog.MariaDbGtidEvent;
import io.shareddb.protocol.binlog.MariaDbGtidListEvent;
import io.shareddb.protocol.binlog.MySqlGtidEvent;
import io.shareddb.protocol.binlog.QueryEvent;
import io.shareddb.protocol.binlog.RotateEvent;
import io.shareddb.protocol.binlog.row.RowsEvent;
import io.shareddb.protocol.binlog.row.TableMapEvent;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.command.Command;
import io.shareddb.protocol.handshake.AuthSwitchRequest;
import io.shareddb.protocol.handshake.Greeting;
import io.shareddb.protocol.handshake.LoginPacket;
import io.shareddb.protocol.packet.ColumnDefinition;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.PrepareOk;
import io.shareddb.protocol.packet.TextRow;
import io.shareddb.protocol.wire.Fields;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.proxy.mysql.sql.ReadOnlyRules;
import io.shareddb.proxy.mysql.sql.SessionReferences;
import io.shareddb.proxy.mysql.sql.StatementClassifier;
import io.shareddb.proxy.mysql.sql.StatementDigest;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

/** A parser of untrusted input. It may refuse an input with its documented exception, but must not fail otherwise. */
enum FuzzTarget {
    /** Input: the kind of packet in 1 byte, the capabilities in 8 bytes, then the payload. */
    CODEC {
        @Override
        void parse(ByteBuf in) {
            int kind = Fields.readInt1(in);
            Capabilities capabilities = new Capabilities(Fields.readInt8(in));
            var _ = switch (kind) {
                case 0 -> LoginPacket.read(in);
                case 1 -> Greeting.read(in);
                case 2 -> OkPacket.read(in, capabilities);
                case 3 -> ErrPacket.read(in);
                case 4 -> ColumnDefinition.read(in, capabilities);
                case 5 -> TextRow.read(in);
                case 6 -> PrepareOk.read(in);
                case 7 -> AuthSwitchRequest.read(in);
                default -> Command.read(in, capabilities, StandardCharsets.UTF_8);
            };
        }
    },

    /** Input: SQL in UTF-8. */
    LEXER {
        @Override
        void parse(ByteBuf in) {
            String sql = in.toString(StandardCharsets.UTF_8);
            boolean escapes = sql.length() % 2 == 0;
            Object unused = List.of(
                    StatementClassifier.classify(sql, escapes),
                    ReadOnlyRules.isAllowed(sql, escapes),
                    StatementDigest.of(sql, escapes),
                    SessionReferences.withConnectionId(sql, escapes, 7),
                    SessionReferences.withLockOwners(sql, escapes, Map.of(1L, 7L)),
                    SessionReferences.withProcessList(sql, escapes, "(x)"),
                    SessionReferences.findKills(sql, escapes),
                    TransactionDecoder.withoutCredentials(sql),
                    StatementClassifier.classifyLong(sql, escapes, true),
                    POLICY.findRefusal(sql, escapes));
            try {
                unused = List.of(
                        DdlParser.parse(sql, escapes), MemoryTables.rewriteInPlace(sql, escapes, (value, index) -> {}));
            } catch (TextTooLargeException refused) {
                assertThat(refused).message().isNotBlank();
            }
        }
    },

    /** Input: the kind of event in 1 byte, then the event. Rows follow a table map whose length is in 2 bytes. */
    BINLOG {
        @Override
        void parse(ByteBuf in) {
            Object _ = switch (Fields.readInt1(in)) {
                case 0 -> FormatDescriptionEvent.read(in);
                case 1 -> MariaDbGtidEvent.read(in, Checksum.NONE);
                case 2 -> MariaDbGtidListEvent.read(in, Checksum.NONE);
                case 3 -> MySqlGtidEvent.read(in, Checksum.NONE);
                case 4 -> GtidSetCodec.read(in);
                case 5 -> QueryEvent.read(in, Checksum.NONE);
                case 6 -> RotateEvent.read(in, Checksum.NONE);
                default -> {
                    TableMapEvent table = TableMapEvent.read(Fields.readSlice(in, Fields.readInt2(in)), Checksum.NONE);
                    yield RowsEvent.read(in, Checksum.NONE, table, row -> {});
                }
            };
        }
    },

    /** Input: a startup packet of PostgreSQL's protocol, then messages. */
    POSTGRESQL_CODEC {
        @Override
        void parse(ByteBuf in) {
            PostgresInputs.parseMessages(in);
        }
    },
    /** Input: PostgreSQL's SQL in any encoding. */
    POSTGRESQL_LEXER {
        @Override
        void parse(ByteBuf in) {
            PostgresInputs.parseSql(in);
        }
    },
    /** Input: requests of MongoDB's protocol. */
    MONGODB_CODEC {
        @Override
        void parse(ByteBuf in) {
            MongoInputs.parseRequests(in);
        }
    },

    /** Input: a script as the {@code mariadb} program reads it. */
    DUMP {
        @Override
        void parse(ByteBuf in) {
            SqlScript script = new SqlScript(new ByteArrayInputStream(ByteBufUtil.getBytes(in)));
            script.setSyntax("", in.readableBytes() % 2 == 0 ? "utf8mb4" : "sjis");
            try (Spool statement = new Spool(Path.of(System.getProperty("java.io.tmpdir")))) {
                while (script.next(statement)) {
                    statement.clear();
                }
            } catch (IOException refused) {
                assertThat(refused).message().isNotBlank();
            }
        }
    };

    /**
     * The allocation limit per input byte. It is generous, because short-lived garbage counts too, but it still detects
     * quadratic growth and unchecked length fields.
     */
    private static final long BYTES_PER_INPUT_BYTE = 4 << 10;

    /** The fixed allowance, which covers one decompressed column. */
    private static final long FIXED_BYTES = 8 << 20;

    private static final StatementPolicy POLICY = new MariaDbFlavor().statements();
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    abstract void parse(ByteBuf in);

    /** Parses {@code input}, and fails if that allocates more than its length justifies. */
    void check(byte[] input) {
        check(input, 0);
    }

    /**
     * Parses {@code input}, and fails if that allocates more than its length and the overhead justify.
     *
     * @param overheadPerByte bytes that instrumentation may allocate for each byte of the input
     */
    void check(byte[] input, long overheadPerByte) {
        long limit = FIXED_BYTES + (BYTES_PER_INPUT_BYTE + overheadPerByte) * input.length;
        if (measureAllocatedBytes(input) > limit) { // Measures again, because the first run may have loaded classes.
            assertThat(measureAllocatedBytes(input))
                    .as("bytes allocated for %d", input.length)
                    .isLessThanOrEqualTo(limit);
        }
    }

    private long measureAllocatedBytes(byte[] input) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        try {
            parse(Unpooled.wrappedBuffer(input));
        } catch (MalformedPacketException refused) {
            assertThat(refused).message().isNotBlank();
        }
        return THREADS.getCurrentThreadAllocatedBytes() - before;
    }

    /**
     * Returns the inputs in this target's resource file. Each line that is not a comment holds one input in
     * hexadecimal.
     */
    List<byte[]> corpus() throws IOException {
        try (InputStream in = FuzzTarget.class.getResourceAsStream(name().toLowerCase(Locale.ROOT) + ".hex")) {
            return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .map(HexFormat.of()::parseHex)
                    .toList();
        }
    }
}
