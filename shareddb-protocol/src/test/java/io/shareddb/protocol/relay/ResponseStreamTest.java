package io.shareddb.protocol.relay;

import static io.shareddb.protocol.capability.Capability.DEPRECATE_EOF;
import static io.shareddb.protocol.capability.Capability.SESSION_TRACK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.shareddb.protocol.Golden;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.ServerStatus;
import io.shareddb.protocol.packet.ErrPacket;
import io.shareddb.protocol.packet.OkPacket;
import io.shareddb.protocol.packet.SessionChange;
import io.shareddb.protocol.wire.MalformedPacketException;
import io.shareddb.protocol.wire.Packets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseStreamTest {
    private static final Capabilities ENGINE = Capabilities.of(Capability.PROTOCOL_41, DEPRECATE_EOF, SESSION_TRACK);
    private static final Capabilities LEGACY_CLIENT = Capabilities.of(Capability.PROTOCOL_41);

    private static final String COUNT_1 = "01000001" + "01";
    private static final String COLUMN_2 = "04000002" + "03646566"; // Truncated, because the stream does not parse it.
    private static final String ROW_3 = "02000003" + "0178";
    private static final String END_4 = "07000004" + "fe0000" + "0200" + "0000"; // OK with header FE
    private static final String END_4_MORE = "07000004" + "fe0000" + "0a00" + "0000"; // status MORE_RESULTS
    /** The OK of an autocommitted INSERT: status SESSION_STATE_CHANGED, no info, last_gtid = 0-1-7. */
    private static final String OK_GTID =
            "1b000001" + "000100" + "0240" + "0000" + "00" + "12" + "0010" + "096c6173745f67746964" + "05302d312d37";

    private final StringBuilder toClient = new StringBuilder();
    private final List<String> events = new ArrayList<>();
    private boolean hold;
    private int chunkCount;

    private final ResponseStream.Listener listener = new ResponseStream.Listener() {
        @Override
        public void onData(ByteBuf packets) {
            toClient.append(ByteBufUtil.hexDump(packets));
            chunkCount++;
            packets.release();
        }

        @Override
        public boolean onResult(OkPacket ok) {
            events.add("ok"
                    + ok.changes().stream()
                            .flatMap(change -> change instanceof SessionChange.SystemVariable variable
                                            && variable.name().equals("last_gtid")
                                    ? Stream.of(" " + variable.value())
                                    : Stream.empty())
                            .findFirst()
                            .orElse(""));
            return !hold;
        }

        @Override
        public boolean onError(ErrPacket error, boolean nothingForwarded) {
            events.add("error " + error.number() + (nothingForwarded ? " nothing forwarded" : ""));
            return true;
        }

        @Override
        public void onLocalInfile() {
            events.add("infile");
        }

        @Override
        public long onPrepared(long statementId, int parameters) {
            events.add("prepared " + statementId);
            return statementId;
        }

        @Override
        public void onComplete() {
            events.add("done");
        }

        @Override
        public void onCancelled() {
            events.add("cancelled");
        }
    };

    private ResponseStream stream(ResponseStream.ResponseType type, Capabilities client) {
        return new ResponseStream(
                type, ENGINE, client, ServerStatus.AUTOCOMMIT, UnpooledByteBufAllocator.DEFAULT, listener);
    }

    /** Feeds {@code hex} in chunks of {@code size} bytes. */
    private static void feed(ResponseStream stream, String hex, int size) {
        byte[] bytes = ByteBufUtil.decodeHexDump(hex);
        for (int i = 0; i < bytes.length; i += size) {
            stream.feed(Unpooled.buffer().writeBytes(bytes, i, Math.min(size, bytes.length - i)));
        }
    }

    @AfterEach
    void assertCompletedAtMostOnce() {
        assertThat(events.stream().filter("done"::equals).count()).isLessThanOrEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 7, 1000})
    void resultSetIsForwardedUnchangedForAnyChunkSize(int size) {
        String response = COUNT_1 + COLUMN_2 + ROW_3 + END_4;
        feed(stream(ResponseStream.ResponseType.RESULTS, ENGINE), response, size);
        assertThat(toClient).hasToString(response);
        assertThat(events).containsExactly("ok", "done");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 5, 7, 1000})
    void legacyClientGetsEofsAndRenumberedPackets(int size) {
        String second = COUNT_1.replace("01000001", "01000005")
                + COLUMN_2.replace("04000002", "04000006")
                + END_4.replace("07000004", "07000007");
        feed(
                stream(ResponseStream.ResponseType.RESULTS, LEGACY_CLIENT),
                COUNT_1 + COLUMN_2 + ROW_3 + END_4_MORE + second,
                size);
        assertThat(toClient)
                .hasToString(COUNT_1
                        + COLUMN_2
                        + ("05000003" + "fe00000200") // after the columns
                        + ROW_3.replace("02000003", "02000004")
                        + ("05000005" + "fe00000a00") // after the rows, more results
                        + "0100000601"
                        + "0400000703646566"
                        + ("05000008" + "fe00000200")
                        + ("05000009" + "fe00000200"));
        assertThat(events).containsExactly("ok", "ok", "done");
    }

    @Test
    void resultWithInsertedPacketsIsForwardedAsOneBuffer() {
        feed(stream(ResponseStream.ResponseType.RESULTS, LEGACY_CLIENT), COUNT_1 + COLUMN_2 + ROW_3 + END_4, 1000);

        assertThat(chunkCount).isEqualTo(1);
        assertThat(events).containsExactly("ok", "done");
    }

    @Test
    void cancelReleasesInsertedPackets() {
        UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(false);
        ResponseStream stream = new ResponseStream(
                ResponseStream.ResponseType.RESULTS,
                ENGINE,
                LEGACY_CLIENT,
                ServerStatus.AUTOCOMMIT,
                allocator,
                listener);
        String truncatedEnd = "01000004" + "fe";

        assertThatThrownBy(() -> feed(stream, COUNT_1 + COLUMN_2 + ROW_3 + truncatedEnd, 1000))
                .isInstanceOf(MalformedPacketException.class);
        stream.cancel();

        assertThat(allocator.metric().usedHeapMemory()).isZero();
    }

    @Test
    void openCursorEndsWithOneEofForLegacyClient() {
        feed(
                stream(ResponseStream.ResponseType.EXECUTION, LEGACY_CLIENT),
                COUNT_1 + COLUMN_2 + ("07000003" + "fe0000" + "4200" + "0000"),
                1000);
        assertThat(toClient).hasToString(COUNT_1 + COLUMN_2 + ("05000003" + "fe00004200"));
        assertThat(events).containsExactly("ok", "done");
    }

    @Test
    void cursorFlagLeftByProcedureIsIgnored() {
        feed(
                stream(ResponseStream.ResponseType.RESULTS, LEGACY_CLIENT),
                COUNT_1 + COLUMN_2 + ("07000003" + "fe0000" + "4200" + "0000"),
                1000);
        assertThat(toClient).asString().contains("05000003" + "fe0000").contains("05000004" + "fe00004200");
        assertThat(events).containsExactly("ok", "done");
    }

    @Test
    void sessionChangesAreRemovedForClientWithoutSessionTrack() {
        feed(stream(ResponseStream.ResponseType.RESULTS, LEGACY_CLIENT), OK_GTID, 1000);
        assertThat(toClient).hasToString("07000001" + "000100" + "0200" + "0000");
        assertThat(events).containsExactly("ok 0-1-7", "done");
    }

    @Test
    void heldResultCanBeReplacedWithAnError() {
        hold = true;
        ResponseStream stream = stream(ResponseStream.ResponseType.RESULTS, ENGINE);
        feed(stream, OK_GTID, 1000);

        stream.releaseAs(new ErrPacket(1235, "42000", "x"));

        assertThat(toClient).hasToString("0a000001" + "ffd304" + "233432303030" + "78");
        assertThat(events).endsWith("done");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void heldResultIsForwardedOnlyAfterRelease(int size) {
        hold = true;
        ResponseStream stream = stream(ResponseStream.ResponseType.RESULTS, ENGINE);
        feed(stream, COUNT_1 + COLUMN_2 + ROW_3 + END_4, size);
        assertThat(toClient).hasToString(COUNT_1 + COLUMN_2 + ROW_3);
        assertThat(events).containsExactly("ok");
        assertThat(stream.canSendError()).isTrue();
        stream.release();
        assertThat(toClient).hasToString(COUNT_1 + COLUMN_2 + ROW_3 + END_4);
        assertThat(events).containsExactly("ok", "done");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void errorTerminatesResponseAtAnyPoint(int size) {
        String error = "ff2804" + "233432303030" + "78";
        feed(stream(ResponseStream.ResponseType.RESULTS, ENGINE), "0a000001" + error, size);
        feed(
                stream(ResponseStream.ResponseType.RESULTS, ENGINE),
                COUNT_1 + COLUMN_2 + ROW_3 + "0a000004" + error,
                size);
        assertThat(events).containsExactly("error 1064 nothing forwarded", "done", "error 1064", "done");
        events.clear();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000})
    void legacyClientGetsEofsInPrepareResponse(int size) {
        String prepared = "0c000001" + "00" + "07000000" + "0100" + "0200" + "00" + "0000";
        String definitions = "0100000241" + "0100000342" + "0100000443";
        feed(stream(ResponseStream.ResponseType.PREPARED, ENGINE), prepared + definitions, size);
        assertThat(toClient).hasToString(prepared + definitions);
        assertThat(events).containsExactly("prepared 7", "done");
        toClient.setLength(0);
        events.clear();
        feed(stream(ResponseStream.ResponseType.PREPARED, LEGACY_CLIENT), prepared + definitions, size);
        assertThat(toClient)
                .hasToString(prepared
                        + "0100000241"
                        + "0100000342"
                        + ("05000004" + "fe00000200")
                        + "0100000543"
                        + ("05000006" + "fe00000200"));
        assertThat(events).containsExactly("prepared 7", "done");
    }

    /** Returns a recorded response as packets, in hexadecimal. */
    private static String recorded(String name) {
        ByteBuf packets = Unpooled.buffer();
        int sequence = 1;
        for (ByteBuf payload : Golden.payloads(name)) {
            Packets.writeHeader(packets, payload.readableBytes(), sequence++);
            packets.writeBytes(payload);
        }
        return ByteBufUtil.hexDump(packets);
    }

    @ParameterizedTest
    @CsvSource({
        "response_query_mariadb1145, RESULTS",
        "response_query_mysql97, RESULTS",
        "response_multi_mariadb1145, RESULTS",
        "response_multi_mysql97, RESULTS",
        "response_field_list_mariadb1145, ROWS",
        "response_field_list_mysql97, ROWS",
        "response_prepare_mariadb1145, PREPARED",
        "response_prepare_mysql97, PREPARED",
        "response_execute_mariadb1145, EXECUTION",
        "response_execute_mysql97, EXECUTION",
        "response_execute_cursor_mariadb1145, EXECUTION",
        "response_execute_cursor_mysql97, EXECUTION",
        "response_fetch_mariadb1145, ROWS",
        "response_fetch_mysql97, ROWS",
        "response_statistics_mariadb1145, TEXT",
        "response_statistics_mysql97, TEXT",
        "response_set_option_mariadb1145, RESULTS",
        "response_set_option_mysql97, RESULTS",
        "err_syntax_mysql97, RESULTS",
        "err_syntax_mysql97, PREPARED",
        "err_syntax_mysql97, ROWS",
        "ok_insert_mariadb1145, RESULTS",
    })
    void recordedResponseEndsWithItsLastByte(String name, ResponseStream.ResponseType type) {
        String response = recorded(name);
        int lastByte = response.length() - 2;
        ResponseStream stream = stream(type, ENGINE);

        feed(stream, response.substring(0, lastByte), 7);
        assertThat(events).doesNotContain("done");
        feed(stream, response.substring(lastByte), 1);

        assertThat(events).endsWith("done");
        assertThat(toClient).hasToString(response);
    }

    @ParameterizedTest
    @CsvSource({"query, RESULTS", "prepare, PREPARED", "execute_cursor, EXECUTION", "fetch, ROWS"})
    void legacyClientGetsAsManyPacketsAsFromARealServer(String command, ResponseStream.ResponseType type) {
        for (String server : List.of("mariadb1145", "mysql97")) {
            ResponseStream stream = stream(type, LEGACY_CLIENT);

            feed(stream, recorded("response_" + command + "_" + server), 1000);

            assertThat(events).endsWith("done");
            assertThat(stream.lastSequence())
                    .isEqualTo(Golden.payloads("response_" + command + "_eof_" + server)
                            .size());
            events.clear();
        }
    }

    @Test
    void responseContinuesAfterALocalFile() {
        ResponseStream stream = stream(ResponseStream.ResponseType.RESULTS, ENGINE);

        feed(stream, recorded("file_request_mysql97"), 1000);
        assertThat(events).containsExactly("infile");
        feed(stream, OK_GTID, 1000);

        assertThat(events).containsExactly("infile", "ok 0-1-7", "done");
    }

    @Test
    void rowsAreForwardedInOneChunkPerRead() {
        ResponseStream stream = stream(ResponseStream.ResponseType.RESULTS, ENGINE);
        String response = COUNT_1 + COLUMN_2 + ROW_3.repeat(2000) + END_4;

        feed(stream, response, 4096);

        assertThat(toClient).hasToString(response);
        assertThat(stream.rows()).isEqualTo(2000);
        assertThat(chunkCount).isEqualTo(3);
    }

    @Test
    void rowOf16MegabytesIsNotMistakenForEof() {
        ResponseStream stream = stream(ResponseStream.ResponseType.ROWS, ENGINE);

        stream.feed(Unpooled.buffer(4 + 0xffffff)
                .writeMediumLE(0xffffff)
                .writeByte(1)
                .writeByte(0xfe)
                .writeZero(0xffffff - 1));
        feed(stream, "01000002" + "fe", 1000); // the rest of the row
        assertThat(events).isEmpty();
        feed(stream, END_4, 1000);

        assertThat(events).containsExactly("ok", "done");
        assertThat(stream.rows()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(ResponseStream.ResponseType.class)
    void randomBytesAreForwardedOrReportedAsMalformed(ResponseStream.ResponseType type) {
        Random random = new Random(5);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[random.nextInt(200)];
            random.nextBytes(bytes);
            ResponseStream stream = stream(type, random.nextBoolean() ? ENGINE : LEGACY_CLIENT);
            try {
                stream.feed(Unpooled.buffer().writeBytes(bytes));
            } catch (io.shareddb.protocol.wire.MalformedPacketException e) {
                assertThat(e.getMessage()).isNotEmpty();
            }
            stream.cancel();
            events.clear();
            toClient.setLength(0);
        }
    }
}
