package io.shareddb.replication.engine;

import java.sql.SQLException;

/** An engine did not do what it was asked; the message says what was tried, found and needed. */
public class EngineException extends RuntimeException {
    public EngineException(String message) {
        super(message);
    }

    public EngineException(String message, Throwable cause) {
        super(message, cause);
    }

    /** The engine's error number; 0 if the engine did not refuse a statement. */
    public int errorCode() {
        return getCause() instanceof SQLException refusal ? refusal.getErrorCode() : 0;
    }
}
