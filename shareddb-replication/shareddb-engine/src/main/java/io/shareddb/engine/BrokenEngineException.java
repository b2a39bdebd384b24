package io.shareddb.engine;

/** Signals that the engine process was launched but failed to start on its data, which may be corrupt. */
public final class BrokenEngineException extends EngineException {
    public BrokenEngineException(String message) {
        super(message);
    }

    public BrokenEngineException(String message, Throwable cause) {
        super(message, cause);
    }
}
