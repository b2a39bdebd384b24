package io.shareddb.engine;

/** Signals that this machine has no usable engine program. The message explains what to install. */
public final class NoEngineException extends EngineException {
    public NoEngineException(String message) {
        super(message);
    }
}
