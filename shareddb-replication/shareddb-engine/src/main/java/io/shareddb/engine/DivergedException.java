package io.shareddb.engine;

/**
 * Signals that the engine holds a transaction that the committed history does not have at that position. The engine
 * must be reseeded.
 */
public final class DivergedException extends EngineException {
    public DivergedException(String message) {
        super(message);
    }

    public DivergedException(String message, Throwable cause) {
        super(message, cause);
    }
}
