package io.shareddb.launcher.terminal;

/** Terminates a command with an error message and an exit code. No stack trace is printed. */
public final class CommandException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int exitCode;

    /**
     * Creates an exception with a message for the user.
     *
     * @param exitCode one of {@link ExitCodes}
     */
    public CommandException(int exitCode, String message) {
        super(message);
        this.exitCode = exitCode;
    }

    /** Creates an exception that shows the message of {@code cause}. */
    public CommandException(int exitCode, Throwable cause) {
        this(exitCode, String.valueOf(cause.getMessage()));
    }

    public int exitCode() {
        return exitCode;
    }
}
