package io.shareddb.server.fuzz;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.postgresql.catalog.StoredCode;
import io.shareddb.engine.postgresql.wire.BackendMessages;
import io.shareddb.engine.postgresql.wire.ErrorResponse;
import io.shareddb.engine.postgresql.wire.MalformedMessageException;
import io.shareddb.engine.postgresql.wire.Message;
import io.shareddb.engine.postgresql.wire.StartupPacket;
import io.shareddb.engine.postgresql.wire.TransactionStatus;
import io.shareddb.proxy.postgresql.auth.Challenge;
import io.shareddb.proxy.postgresql.auth.Login;
import io.shareddb.proxy.postgresql.auth.Md5Challenge;
import io.shareddb.proxy.postgresql.auth.ScramChallenge;
import io.shareddb.proxy.postgresql.link.FatalException;
import io.shareddb.proxy.postgresql.link.LeaderReport;
import io.shareddb.proxy.postgresql.session.Request;
import io.shareddb.proxy.postgresql.sql.CatalogEffects;
import io.shareddb.proxy.postgresql.sql.Classifier;
import io.shareddb.proxy.postgresql.sql.Digest;
import io.shareddb.proxy.postgresql.sql.SqlStatement;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;

/** Feeds an input to the parsers of the PostgreSQL family. */
final class PostgresInputs {
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final String VERIFIER = ScramChallenge.decoy("user", "key");

    private PostgresInputs() {}

    static void parseMessages(ByteBuf in) {
        try {
            StartupPacket packet = StartupPacket.poll(in);
            if (packet instanceof StartupPacket.StartupMessage startup) {
                parseSession(startup, in);
            }
        } catch (MalformedMessageException | FatalException refused) {
            assertThat(refused).message().isNotBlank();
        }
    }

    private static void parseSession(StartupPacket.StartupMessage startup, ByteBuf in) {
        Login login = Login.of(startup.parameters());
        assertThat(login.forEngine()).containsEntry("user", login.user()).doesNotContainKey("options");
        assertThat(login.forEngine().get("replication")).isEqualTo(login.isReplication() ? "database" : null);
        Challenge challenge = startup.minorVersion() == 0
                ? new ScramChallenge(VERIFIER, Optional.empty(), RANDOM)
                : new Md5Challenge("md5", RANDOM);
        for (Message message = Message.poll(in, 1 << 16); message != null; message = Message.poll(in, 1 << 16)) {
            ByteBuf body = message.body();
            var _ = switch (message.type()) {
                case 'p' ->
                    assertThat(challenge.onAnswer(body, Unpooled.buffer())).isNotEqualTo(Challenge.Verdict.ACCEPTED);
                case 'N' -> ErrorResponse.read(body);
                case 'T' -> BackendMessages.readDataRow(body);
                case 'Z' -> TransactionStatus.read(body);
                case 'y' -> LeaderReport.read(body);
                default ->
                    Request.read(
                            message.type(),
                            body.readableBytes(),
                            ByteBufUtil.getBytes(body),
                            Classifier.Syntax.STANDARD);
            };
        }
    }

    static void parseSql(ByteBuf in) {
        byte[] bytes = ByteBufUtil.getBytes(in);
        String text = in.toString(UTF_8);
        var syntax = new Classifier.Syntax(bytes.length % 2 == 0, bytes.length % 3 == 0, false);
        SqlStatement statement = Classifier.classify(bytes, 0, bytes.length, syntax);
        CatalogEffects catalog = new CatalogEffects.Builder()
                .add(new StoredCode(text, StoredCode.Use.CALL, text))
                .build();
        var _ = List.of(catalog.of(statement), Digest.of(text, syntax.backslashEscapes()));
        // The proxy puts these names into a query of its own.
        assertThat(String.join("", statement.customSettings())).doesNotContain("'", "\\");
    }
}
