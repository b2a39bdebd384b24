package io.shareddb.proxy.postgresql.link;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.proxy.continuity.SessionValues;
import io.shareddb.proxy.postgresql.sql.Effect;
import io.shareddb.proxy.postgresql.sql.Effects;
import io.shareddb.testing.GoldenFiles;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Pins the leader's report on a forwarded session. */
@ExtendWith(GoldenFiles.class)
class GoldenForwardingTest {
    @Test
    void reportIsWrittenAndReadAsBefore() throws IOException {
        LeaderReport report = new LeaderReport(
                9,
                8,
                Effects.of(Effect.WRITES),
                700,
                new SessionValues(List.of(new SessionValues.Entry("K", "a", "1"))));
        ByteBuf out = Unpooled.buffer();
        report.write(out);

        GoldenFiles.assertBytes("leader-report.bin", ByteBufUtil.getBytes(out));
        assertThat(LeaderReport.read(out.skipBytes(1 + Integer.BYTES))).isEqualTo(report);
    }

    @Test
    void effectsKeepTheirBits() throws IOException {
        assertThat(Arrays.stream(Effect.values()).map(Effect::name))
                .startsWith(new String(GoldenFiles.read("effects.txt"), UTF_8)
                        .lines()
                        .toArray(String[]::new));
    }
}
