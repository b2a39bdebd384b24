package io.shareddb.engine.mysql.restore;

import io.shareddb.engine.mysql.client.BulkConnection;
import io.shareddb.engine.mysql.dump.ProgramCharsets;
import io.shareddb.engine.mysql.dump.Schema;
import io.shareddb.engine.mysql.dump.SchemaObject;
import io.shareddb.engine.mysql.sql.Quoting;
import java.io.ByteArrayInputStream;
import java.io.IOException;

/**
 * One DDL statement of a restore.
 *
 * @param database the default database for the statement
 * @param settings a {@code SET} statement that runs before it
 */
record RestoreStep(String database, String settings, String sql) {
    static RestoreStep of(String sql) {
        return new RestoreStep(RestoreDatabases.JOURNAL, Schema.SETTINGS, sql);
    }

    static RestoreStep drop(SchemaObject object) {
        boolean oracleMode = object.kind().keyword().startsWith("PACKAGE");
        return new RestoreStep(
                RestoreDatabases.JOURNAL, oracleMode ? object.settings() : Schema.SETTINGS, object.dropStatement());
    }

    static RestoreStep create(SchemaObject object) {
        return object.kind() == SchemaObject.Kind.DATABASE
                ? of(object.sql())
                : new RestoreStep(object.database(), object.settings(), object.sql());
    }

    void execute(BulkConnection session) throws IOException {
        session.execute(Schema.SETTINGS);
        session.execute("USE " + Quoting.identifier(database));
        session.execute(settings);
        byte[] bytes = ProgramCharsets.encode(settings, sql);
        session.execute(new ByteArrayInputStream(bytes), bytes.length, sql.substring(0, Math.min(sql.length(), 100)));
    }
}
