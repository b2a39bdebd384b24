package io.shareddb.engine.mysql.managed;

import io.shareddb.engine.EngineException;

/** Signals that this machine has no usable engine program. The message explains what to install. */
public final class NoEngineException extends EngineException {
    NoEngineException(String message) {
        super(message);
    }
}
