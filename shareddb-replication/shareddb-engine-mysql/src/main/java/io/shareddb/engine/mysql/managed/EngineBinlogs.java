package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.mysql.client.AdminSession;
import io.shareddb.engine.mysql.flavor.EngineAccess;
import io.shareddb.engine.mysql.sql.Quoting;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Purges the binlog files of a leader's engine. Their content reaches the replicated log soon after it is written.
 * Stateless.
 */
public final class EngineBinlogs {
    /** The current file, and the previous one, whose end the capture may still be reading. */
    private static final int FILES_TO_KEEP = 2;

    private EngineBinlogs() {}

    /**
     * Deletes all but the newest files. The engine keeps files that are being read or that it needs for crash recovery.
     */
    public static void purge(EngineAccess access) {
        try (AdminSession session = AdminSession.open(access.administration())) {
            List<Map<String, @Nullable String>> files = session.rows("SHOW BINARY LOGS");
            if (files.size() > FILES_TO_KEEP) {
                String oldest = AdminSession.text(files.get(files.size() - FILES_TO_KEEP), "log_name");
                session.execute("PURGE BINARY LOGS TO " + Quoting.string(oldest));
            }
        }
    }
}
