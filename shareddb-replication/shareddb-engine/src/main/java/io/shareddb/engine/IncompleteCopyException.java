package io.shareddb.engine;

/**
 * Signals that the engine holds part of a snapshot whose load was interrupted. The engine must be reseeded before it
 * serves clients.
 */
public final class IncompleteCopyException extends EngineException {
    public IncompleteCopyException(String message) {
        super(message);
    }
}
