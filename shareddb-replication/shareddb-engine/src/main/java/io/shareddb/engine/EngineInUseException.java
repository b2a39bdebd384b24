package io.shareddb.engine;

/** Signals that the running operator of another node owns the engine. */
public final class EngineInUseException extends EngineException {
    public EngineInUseException(String message) {
        super(message);
    }
}
