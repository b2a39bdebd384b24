package io.shareddb.launcher.terminal;

/**
 * Shows the progress of a long operation. On a terminal, this class redraws a progress bar. Otherwise, it prints one
 * line per step. Not thread-safe.
 */
public final class Progress {
    private static final int WIDTH = 30;

    private final Terminal terminal;
    private String shown = "";

    public Progress(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * Updates the display.
     *
     * @param percent 0 to 100; negative if unknown
     * @param step the description of the current step
     * @param secondsLeft the estimated remaining time; negative if unknown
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

    /** Erases the progress bar, so that the result can be printed. */
    public void end() {
        if (terminal.watched() && !shown.isEmpty()) {
            terminal.overwrite("");
        }
    }
}
