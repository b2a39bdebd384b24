package io.shareddb.proxy.mongodb.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.mongodb.wire.Message;
import org.bson.BsonDocument;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsCommandTest {
    private static Message message(String fields) {
        return Message.request(BsonDocument.parse("{" + fields + "}"));
    }

    private static SettingsCommand command(String fields) {
        Message request = message(fields);
        return new SettingsCommand(Command.of(request), request);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | setParameter: 1, logLevel: 1
            false | setParameter: 1, help: true, $db: 'admin'
            true  | replSetResizeOplog: 1, minRetentionHours: 2
            true  | profile: 0, slowms: 20
            false | profile: 1
            false | find: 'c', slowms: 20
            """)
    void commandWithASettingChangesTheCluster(boolean changes, String fields) {
        Message request = message(fields);
        assertThat(SettingsCommand.changesSettings(Command.of(request), request))
                .isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            setParameter: 1, logLevel: 1, $db: 'shop'       | setParameter: 1, $db: 'shop'
            replSetResizeOplog: 1, size: 2000, $db: 'admin' | replSetResizeOplog: 1, $db: 'admin'
            """)
    void probeLacksOnlyTheSettings(String fields, String probe) {
        assertThat(command(fields).probe().body().decode())
                .isEqualTo(message(probe).body().decode());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | setParameter: 1, logLevel: 1 | ok: 0, code: 72, errmsg: 'no option found to set, use help:true'
            false | setParameter: 1, logLevel: 1 | ok: 0, code: 72, errmsg: 'Command does not support writeConcern'
            false | setParameter: 1, logLevel: 1 | ok: 0, code: 13, errmsg: 'not authorized: no option found to set'
            false | setParameter: 1, logLevel: 1 | ok: 1, help: 'text'
            true  | profile: 0, slowms: 20       | ok: 1, was: 0
            false | profile: 0, slowms: 20       | ok: 1, help: 'text'
            false | profile: 0, slowms: 20       | ok: 0, code: 13
            """)
    void onlyTheEnginePermitsAChange(boolean permitted, String fields, String reply) {
        assertThat(command(fields).isPermittedBy(message(reply))).isEqualTo(permitted);
    }
}
