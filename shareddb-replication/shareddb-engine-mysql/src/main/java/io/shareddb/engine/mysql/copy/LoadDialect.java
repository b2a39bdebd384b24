package io.shareddb.engine.mysql.copy;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.snapshot.SnapshotFrame;
import io.shareddb.log.position.EnginePosition;
import java.util.List;

/** The flavor-specific steps of loading a snapshot. Stateless. */
public interface LoadDialect {
    /** Returns the name of the flavor, as in the snapshot's header. */
    String family();

    /** Returns the product name for messages. */
    String product();

    EnginePosition position(String text);

    /**
     * Returns whether a snapshot from an engine of {@code snapshotVersion} can be loaded into an engine of
     * {@code localVersion}.
     */
    default boolean isCompatible(String snapshotVersion, String localVersion) {
        return series(snapshotVersion).equals(series(localVersion));
    }

    private static String series(String version) {
        String[] parts = version.split("\\.", 3);
        return parts.length < 2 ? version : parts[0] + "." + parts[1];
    }

    /**
     * Returns the statements that run before the first change. They configure the session, disable its binary logging,
     * and stop replication.
     */
    List<String> setup();

    /** Removes the accounts and any other remaining data. Called after all databases are dropped. */
    void clear(AdminSession session);

    /** Called after accounts and their privileges are loaded, and before views are created. */
    void afterAccounts(AdminSession session);

    /**
     * Returns the statements that configure a connection that loads rows. Among other things, they disable binary
     * logging and autocommit.
     */
    List<String> rowSessionSetup();

    /** Returns the statements that a connection executes before it loads the rows of {@code table}. */
    List<String> beforeRows(SnapshotFrame.Table table);

    /** Returns the number of bytes of text that one statement loads. */
    long statementBytes();

    /** Called after the last row. The changes are committed afterwards. */
    void afterRows(AdminSession session);

    /**
     * Empties the binlog, sets the engine's position and makes the engine read-only. Called after everything is
     * committed.
     */
    void finish(AdminSession session, EnginePosition position);
}
