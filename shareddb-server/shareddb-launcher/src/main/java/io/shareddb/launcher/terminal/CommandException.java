package io.shareddb.launcher.terminal;

/** Ends the command with a message for people and an exit code; no stack trace is shown. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    /**
     * An end with {@code message}.
     *
     * @param exitCode one of {@link ExitCodes}
     */
    public CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    public int exitCode() {
        return exitCode;
    }
}
