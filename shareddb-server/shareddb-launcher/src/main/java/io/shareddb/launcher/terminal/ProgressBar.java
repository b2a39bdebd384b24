package io.shareddb.launcher.terminal;

/**
 * Shows the progress of a long operation. On a terminal, this class redraws a progress bar. Otherwise, it prints one
 * line per step. Not thread-safe.
 */
public final class ProgressBar {
    private static final int BAR_WIDTH = 30;

    private final Terminal terminal;
    private String lastStep = "";

    public ProgressBar(Terminal terminal) {
        this.terminal = terminal;
    }

    /**
     * Updates the display.
     *
     * @param percent 0 to 100; negative if unknown
     * @param step the description of the current step
     * @param secondsLeft the estimated remaining time; negative if unknown
     */
    public void update(int percent, String step, double secondsLeft) {
        String percentText = percent < 0 ? "" : percent + "% ";
        if (terminal.isStderrTerminal()) {
            int filled = Math.max(0, Math.min(100, percent)) * BAR_WIDTH / 100;
            terminal.overwriteLine("[" + "#".repeat(filled) + "-".repeat(BAR_WIDTH - filled) + "] " + percentText + step
                    + (secondsLeft > 0 ? ", " + ValueFormats.seconds(secondsLeft) + " left" : ""));
        } else if (!step.equals(lastStep)) {
            terminal.printToStderr(percentText + step);
        }
        lastStep = step;
    }

    /** Erases the progress bar, so that the result can be printed. */
    public void clear() {
        if (terminal.isStderrTerminal() && !lastStep.isEmpty()) {
            terminal.overwriteLine("");
        }
    }
}
