package io.shareddb.protocol.packet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.shareddb.protocol.Golden;
import io.shareddb.protocol.capability.Capabilities;
import io.shareddb.protocol.capability.Capability;
import io.shareddb.protocol.capability.StatusFlag;
import io.shareddb.protocol.wire.CommandCode;
import io.shareddb.protocol.wire.MalformedPacketException;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ResponseCollectorTest {
    private static final Capabilities LEGACY_CAPABILITIES = Capabilities.of(Capability.PROTOCOL_41);
    private static final Capabilities MODERN_CAPABILITIES =
            LEGACY_CAPABILITIES.with(Capability.DEPRECATE_EOF, Capability.SESSION_TRACK);

    /** Collects a recorded response, and checks that only its last payload completes it. */
    private static Response collect(String name, int command) {
        Capabilities capabilities = name.contains("_eof_") ? LEGACY_CAPABILITIES : MODERN_CAPABILITIES;
        if (name.contains("without_metadata")) {
            capabilities = capabilities.with(Capability.OPTIONAL_RESULTSET_METADATA);
        }
        ResponseCollector collector = new ResponseCollector(capabilities, 1000);
        collector.begin(command);
        List<ByteBuf> payloads = Golden.payloads(name);
        for (ByteBuf payload : payloads.subList(0, payloads.size() - 1)) {
            assertThat(collector.accept(payload)).isEmpty();
        }
        return collector.accept(payloads.get(payloads.size() - 1)).orElseThrow();
    }

    /** The last argument gives the shape of each result as column count/row count. */
    @ParameterizedTest
    @CsvSource({
        "response_query_mariadb1145, 3, 4/2",
        "response_query_mysql97, 3, 4/2",
        "response_query_eof_mariadb1145, 3, 4/2",
        "response_query_eof_mysql97, 3, 4/2",
        "response_multi_mariadb1145, 3, 1/1 1/1",
        "response_multi_mysql97, 3, 1/1 1/1",
        "response_multi_eof_mariadb1145, 3, 1/1 0/0 1/1",
        "response_multi_eof_mysql97, 3, 1/1 0/0 1/1",
        "response_query_without_metadata_mysql97, 3, 0/1",
        "response_query_without_metadata_eof_mysql97, 3, 0/1",
        "response_field_list_mariadb1145, 4, 4/0",
        "response_field_list_mysql97, 4, 4/0",
        "response_field_list_eof_mariadb1145, 4, 4/0",
        "response_field_list_eof_mysql97, 4, 4/0",
        "response_set_option_mariadb1145, 27, 0/0",
        "response_set_option_mysql97, 27, 0/0",
        "response_set_option_eof_mariadb1145, 27, 0/0",
        "response_set_option_eof_mysql97, 27, 0/0",
        "ok_insert_mariadb1145, 3, 0/0",
        "ok_insert_mariadb1145, 14, 0/0",
    })
    void findsTheResultsOfRecordedResponses(String name, int command, String shapes) {
        Response response = collect(name, command);

        assertThat(response.error()).isEmpty();
        assertThat(response.results().stream()
                        .map(result ->
                                result.columns().size() + "/" + result.rows().size())
                        .collect(Collectors.joining(" ")))
                .isEqualTo(shapes);
    }

    @ParameterizedTest
    @ValueSource(ints = {CommandCode.QUERY, CommandCode.FIELD_LIST, CommandCode.PING})
    void errorEndsTheResponse(int command) {
        assertThat(collect("err_syntax_mysql97", command).error().map(ErrPacket::number))
                .contains(1064);
    }

    @Test
    void readsColumnsAndRows() {
        Response response = collect("response_multi_mysql97", CommandCode.QUERY);

        assertThat(response.results().get(0).rows()).containsExactly(TextRow.of("1"));
        assertThat(response.orThrow().columns().get(0).name()).isEqualTo("y");
        assertThat(response.orThrow().rows().get(0).text(0)).isEqualTo("x");
    }

    @Test
    void statusComesFromTheLastPacket() {
        OkPacket begin =
                collect("ok_begin_mariadb1145", CommandCode.QUERY).orThrow().ok();
        OkPacket select =
                collect("response_query_mysql97", CommandCode.QUERY).orThrow().ok();

        assertThat(begin.status().has(StatusFlag.IN_TRANSACTION)).isTrue();
        assertThat(begin.status().has(StatusFlag.SESSION_STATE_CHANGED)).isTrue();
        assertThat(select.status().has(StatusFlag.IN_TRANSACTION)).isFalse();
    }

    @Test
    void rejectsResponseOverSizeLimit() {
        ResponseCollector collector = new ResponseCollector(MODERN_CAPABILITIES, 10);
        collector.begin(CommandCode.QUERY);

        assertThatThrownBy(() -> Golden.payloads("response_query_mysql97").forEach(collector::accept))
                .isInstanceOf(MalformedPacketException.class)
                .hasMessageContaining("more than 10 bytes");
    }

    @Test
    void refusesARequestForALocalFile() {
        assertThatThrownBy(() -> collect("file_request_mysql97", CommandCode.QUERY))
                .isInstanceOf(MalformedPacketException.class)
                .hasMessageContaining("local file");
    }

    @Test
    void refusesCommandsWithOtherKindsOfResponse() {
        assertThatThrownBy(() -> new ResponseCollector(MODERN_CAPABILITIES, 10).begin(CommandCode.STMT_PREPARE))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(ints = {CommandCode.QUIT, CommandCode.STMT_CLOSE, CommandCode.STMT_SEND_LONG_DATA})
    void refusesAResponseToASilentCommand(int command) {
        assertThatThrownBy(() -> collect("ok_insert_mariadb1145", command))
                .isInstanceOf(MalformedPacketException.class)
                .hasMessageContaining("an unsolicited packet");
    }

    @Test
    void randomBytesAreAcceptedOrReportedAsMalformed() {
        Random random = new Random(3);
        int[] commands = {CommandCode.QUERY, CommandCode.FIELD_LIST, CommandCode.PING};
        int[] headers = {0, 1, 0xfe, 0xff, 0xfb};
        for (int i = 0; i < 20_000; i++) {
            ResponseCollector collector =
                    new ResponseCollector(random.nextBoolean() ? LEGACY_CAPABILITIES : MODERN_CAPABILITIES, 1000);
            collector.begin(commands[random.nextInt(commands.length)]);
            try {
                for (int packet = 0; packet < 10; packet++) {
                    byte[] noise = new byte[random.nextInt(12)];
                    random.nextBytes(noise);
                    if (noise.length > 0 && random.nextBoolean()) {
                        noise[0] = (byte) headers[random.nextInt(headers.length)];
                    }
                    collector.accept(Unpooled.wrappedBuffer(noise));
                }
            } catch (MalformedPacketException e) {
                assertThat(e.getMessage()).isNotEmpty();
            }
        }
    }
}
