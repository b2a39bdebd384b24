package io.shareddb.launcher.terminal;

/** The exit codes of all commands. Scripts depend on them, so a code never changes its meaning. */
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

    /** The meaning of each code, as an entry for a command's {@code exitCodeList}. */
    public static final class Help {
        public static final String OK = "0:The command succeeded.";
        public static final String FAILED = "1:The command failed. A requested change may still take effect.";
        public static final String USAGE = "2:An option, an argument or a setting is invalid.";
        public static final String CANNOT_START = "3:A local port, directory, file or node is unavailable.";
        public static final String NOT_READY = "4:The cluster or the node was not ready within the time limit.";
        public static final String NODE_FAILED = "5:The node stopped because of a failure. Its log gives the cause.";
        public static final String UNREACHABLE = "6:No node is reachable, or the cluster has no leader.";
        public static final String REFUSED = "7:The request was refused and changed nothing, or was cancelled.";
        public static final String NOT_ALLOWED = "8:The credentials are missing or wrong, or access is denied.";
        public static final String CHECK_FAILED = "9:A check found a problem, or could not examine everything.";
        public static final String SIGNAL = "130, 143:Ctrl-C (130) or SIGTERM (143) ended the command.";

        private Help() {}
    }
}
