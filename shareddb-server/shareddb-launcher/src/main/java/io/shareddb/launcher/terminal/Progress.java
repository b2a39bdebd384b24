package io.shareddb.launcher.terminal;

/** How far something long is: one line that changes on a terminal, a line for each step elsewhere. One thread. */
public final class Progress {
    private static final int WIDTH = 30;

    private final Terminal terminal;
    private String shown = "";

    public Progress(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * Shows it.
     *
     * @param percent 0 to 100; negative if unknown
     * @param step what is done now
     * @param secondsLeft negative if unknown
     */
    public void show(int percent, String step, double secondsLeft) {
        String known = percent < 0 ? "" : percent + "% ";
        if (terminal.watched()) {
            int done = Math.max(0, Math.min(100, percent)) * WIDTH / 100;
            terminal.overwrite("[" + "#".repeat(done) + "-".repeat(WIDTH - done) + "] " + known + step
                    + (secondsLeft > 0 ? ", " + Figures.seconds(secondsLeft) + " left" : ""));
        } else if (!step.equals(shown)) {
            terminal.message(known + step);
        }
        shown = step;
    }

    /** Makes room for the result. */
    public void end() {
        if (terminal.watched() && !shown.isEmpty()) {
            terminal.overwrite("");
        }
    }
}
