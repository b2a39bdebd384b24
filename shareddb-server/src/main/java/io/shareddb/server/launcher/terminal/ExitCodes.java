package io.shareddb.server.launcher.terminal;

/** What the process says when it ends; also in {@code --help} and docs/command-line.md. Stable. */
public final class ExitCodes {
    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int USAGE = 2;
    public static final int CANNOT_START = 3;
    public static final int NOT_READY = 4;
    public static final int NODE_FAILED = 5;
    public static final int UNREACHABLE = 6;
    public static final int REFUSED = 7;
    public static final int NOT_ALLOWED = 8;
    public static final int CHECK_FAILED = 9;

    private ExitCodes() {}
}
