package io.shareddb.engine.mysql.client;

import io.shareddb.engine.EngineException;
import java.sql.SQLException;

/** Reads the MySQL error behind an {@link EngineException}. */
public final class EngineErrors {
    private EngineErrors() {}

    /** Returns the server's error number, or 0 if the failure is not an SQL error. */
    public static int code(EngineException failure) {
        return failure.getCause() instanceof SQLException sqlException ? sqlException.getErrorCode() : 0;
    }
}
