package io.shareddb.engine;

/**
 * Signals that the engine holds part of a snapshot whose load was interrupted. The engine must be reseeded before it
 * serves clients.
 */
public final class IncompleteSnapshotException extends EngineException {
    public IncompleteSnapshotException(String message) {
        super(message);
    }
}
