package io.shareddb.proxy.mongodb.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.shareddb.engine.mongodb.wire.Message;
import io.shareddb.proxy.core.SwitchoverHold;
import java.nio.charset.StandardCharsets;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandTest {
    private static Message message(String fields) {
        return Message.request(BsonDocument.parse("{" + fields + "}"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | replSetReconfig: {}
            true  | shutdown: 1
            true  | dropConnections: 1
            true  | authenticate: 1, mechanism: 'MONGODB-X509'
            false | logout: 1
            true  | fsyncUnlock: 1
            false | fsync: 1
            true  | replSetStepDown: 5
            false | replSetGetStatus: 1
            true  | _configsvrAddShard: 1
            true  | hello: 1, internalClient: {}
            true  | setDefaultRWConcern: 1, defaultWriteConcern: {w: 1}
            false | setDefaultRWConcern: 1, defaultWriteConcern: {w: 'majority', wtimeout: 5000}
            false | setDefaultRWConcern: 1, defaultReadConcern: {level: 'majority'}
            true  | fsync: 1, lock: 'yes'
            false | fsync: 1, lock: false
            true  | setParameter: 1, logLevel: 1, enableElectionHandoff: true
            false | setParameter: 1, ttlMonitorEnabled: false
            true  | setParameter: 1, diagnosticDataCollectionDirectoryPath: 'x'
            true  | setParameter: 1, wiredTigerEngineRuntimeConfig: 'cache_size=1G,statistics_log=(path=x)'
            false | setParameter: 1, wiredTigerEngineRuntimeConfig: 'cache_size=1G'
            false | replSetResizeOplog: 1, size: 2000
            false | setParameter: 1, logLevel: 1, $db: 'admin'
            true  | findandmodify: 'system.replset', $db: 'local'
            false | find: 'oplog.rs', $db: 'local'
            true  | dropDatabase: 1, $db: 'config'
            true  | renameCollection: 'a.b', to: 'a.shareddb_restore.1'
            true  | insert: 'system.users', $db: 'shop'
            false | insert: 'system.js', $db: 'shop'
            false | createUser: 'u', $db: 'shop'
            false | insert: 'config', $db: 'locale'
            true  | renameCollection: 'a.b', to: {$symbol: 'config.shareddb_tokens'}
            true  | bulkWrite: 1, nsInfo: [{ns: 'a.b'}, {ns: 'local.x'}]
            true  | aggregate: 'a', pipeline: [{$merge: {into: {db: 'config', coll: 'x'}}}]
            true  | mapreduce: 'a', out: {replace: 'x', db: 'local'}
            true  | applyOps: [{op: 'c', ns: 'admin.$cmd', o: {applyOps: [{op: 'i', ns: 'config.x'}]}}]
            false | applyOps: [{op: 'i', ns: 'a.b', o: {to: 'config.x'}}]
            """)
    void rulesProtectTheReplicaSet(boolean refused, String fields) {
        Message request = message(fields);
        assertThat(CommandRules.check(Command.of(request), request).isPresent()).isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            false | true  | {clientSource: ['10.0.0.0/8']}
            true  | false | {clientSource: ['10.0.0.0/8']}
            true  | true  | {serverAddress: ['10.0.0.1']}
            false | false | ''
            """)
    void restrictionsThatNoClientCouldSatisfyAreRefused(boolean refused, boolean seesClients, String restriction) {
        Message request = message("createRole: 'r', authenticationRestrictions: [" + restriction + "]");
        assertThat(CommandRules.checkRestrictions(Command.of(request), request, seesClients)
                        .isPresent())
                .isEqualTo(refused);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | ''                         | aggregate: 'a', pipeline: [{$changeStream: {}}]
            false | ''                         | aggregate: 'a', pipeline: [{$out: 'b'}]
            false | ''                         | update: 'a'
            false | ''                         | futureCommand: 1
            true  | RetryableWriteError        | update: 'a', txnNumber: 1
            false | TransientTransactionError  | update: 'a', txnNumber: 1, autocommit: false
            true  | RetryableWriteError        | commitTransaction: 1, txnNumber: 1, autocommit: false
            false | RetryableWriteError        | commitTransaction: 1, autocommit: false, writeConcern: {w: 1}
            false | ResumableChangeStreamError | getMore: 1
            """)
    void interruptedCommandIsRepeatedOrLabeled(boolean repeatable, String label, String fields) {
        Command command = Command.of(message(fields));
        assertThat(command.isRepeatable()).isEqualTo(repeatable);
        assertThat(String.join(",", ProxyError.unknownOutcome(command).labels()))
                .isEqualTo(label);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            OK            | n: 1, ok: 1
            FAILED        | writeErrors: [{code: 11000}], ok: 1
            FAILED        | ok: 0, code: 6
            NOT_DELIVERED | ok: 0, code: 6, errorLabels: ['NoWritesPerformed']
            REJECTED      | ok: 0, code: 262, errorLabels: ['NoWritesPerformed']
            NOT_PRIMARY   | ok: 0, code: 10107
            NOT_PRIMARY   | writeConcernError: {code: 189}, ok: 0, code: 251
            NOT_PRIMARY   | writeErrors: [{code: 11000}, {code: 11602}], ok: 1
            NOT_PRIMARY   | isWritablePrimary: false, ok: 1
            """)
    void replyRevealsALostPrimary(ReplyStatus status, String fields) {
        assertThat(ReplyStatus.of(message(fields))).isEqualTo(status);
    }

    private static boolean isRefused(Message request) {
        return CommandRules.check(Command.of(request), request).isPresent();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert: 'é'",
                "createIndexes: 'c', indexes: [{name: 'é'}]",
                "create: 'c', validator: {'é': 1}",
                "collMod: 'c', validator: {a: /é/}"
            })
    void namesAndDefinitionsMustBeValidUtf8(String fields) {
        Message request = message(fields);
        assertThat(isRefused(request)).isFalse();
        byte[] broken = request.bytes().clone();
        broken[new String(broken, StandardCharsets.ISO_8859_1).indexOf(0xa9)] = (byte) 0xff;
        assertThat(isRefused(Message.readRequest(broken))).isTrue();
    }

    @Test
    void definitionsMayNotNestAsDeeplyAsDocuments() {
        String deep = "{a: ".repeat(180) + 1 + "}".repeat(180);
        assertThat(isRefused(message("create: 'c', validator: " + deep))).isTrue();
        assertThat(isRefused(message("insert: 'c', documents: [" + deep + "]"))).isFalse();
    }

    @Test
    void loginCannotHideItsResultFromTheProxy() {
        byte[] request = message("saslContinue: 1").bytes().clone();
        assertThat(isRefused(Message.readRequest(request))).isFalse();

        request[Message.HEADER_BYTES] = 2; // The flag moreToCome suppresses the reply.
        assertThat(isRefused(Message.readRequest(request))).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            CONTINUATION | insert: 'c', txnNumber: 1, autocommit: false
            CONTINUATION | commitTransaction: 1, txnNumber: 1, autocommit: false
            BRIEF        | hello: 1
            BRIEF        | saslContinue: 1
            BRIEF        | find: 'c'
            BRIEF        | getMore: 7
            BRIEF        | update: 'c'
            BRIEF        | insert: 'c', txnNumber: 1
            OPENING      | find: 'c', txnNumber: 1, autocommit: false, startTransaction: true
            LENGTHY      | createIndexes: 'c'
            LENGTHY      | aggregate: 'c', pipeline: [{$out: 'd'}]
            LENGTHY      | unknownCommand: 1
            """)
    void commandIsClassifiedForASwitchover(SwitchoverHold.Kind expected, String fields) {
        assertThat(Command.of(message(fields)).holdKind()).isEqualTo(expected);
    }

    @Test
    void secondDatabaseFieldCannotHideTheTarget() {
        String text = new String(message("drop: 'a', $db: 'shop', $xx: 'local'").bytes(), StandardCharsets.ISO_8859_1);
        Message request = Message.readRequest(text.replace("$xx", "$db").getBytes(StandardCharsets.ISO_8859_1));

        assertThatThrownBy(() -> Command.of(request)).hasMessageContaining("duplicate field $db");
    }

    @ParameterizedTest
    @CsvSource({"false, isMaster", "false, saslStart", "false, saslContinue", "false, buildinfo", "true, dropDatabase"})
    void legacyQueryServesOnlyTheHandshakeAndTheLogin(boolean refused, String command) {
        byte[] modern = message(command + ": 1").bytes();
        int bodyOffset = Message.HEADER_BYTES + 5;
        ByteBuf query = Unpooled.buffer().writeZero(12).writeIntLE(2004).writeIntLE(0); // OP_QUERY without flags
        query.writeBytes("local.$cmd\0".getBytes(StandardCharsets.UTF_8)).writeZero(8);
        query.writeBytes(modern, bodyOffset, modern.length - bodyOffset).setIntLE(0, query.readableBytes());

        Message request = Message.readRequest(ByteBufUtil.getBytes(query));
        assertThat(isRefused(request)).isEqualTo(refused);
        assertThat(Command.of(request).database()).isEqualTo("local");
    }
}
