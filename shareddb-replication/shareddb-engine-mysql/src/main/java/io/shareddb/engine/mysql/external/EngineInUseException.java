package io.shareddb.engine.mysql.external;

import io.shareddb.engine.EngineException;

/** Signals that the running operator of another node owns the engine. */
public final class EngineInUseException extends EngineException {
    EngineInUseException(String message) {
        super(message);
    }
}
