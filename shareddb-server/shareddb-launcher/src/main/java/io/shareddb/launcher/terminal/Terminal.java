package io.shareddb.launcher.terminal;

import java.io.Console;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Where a command writes, and whether people sit there. Thread-safe: a line at a time. */
public final class Terminal {
    /** The property in which the start script lists the descriptors (0, 1, 2) that are terminals. */
    private static final String DESCRIPTORS = "shareddb.terminal";

    private final PrintWriter out;
    private final PrintWriter err;
    private final String descriptors;
    private final boolean colours;

    Terminal(PrintWriter out, PrintWriter err, String descriptors, boolean colours) {
        this.out = out;
        this.err = err;
        this.descriptors = descriptors;
        this.colours = colours;
    }

    @SuppressWarnings(
            "SystemConsoleNull") // the start script tells what is a terminal; this is for other starts, on JDK 17
    public static Terminal of(CommandSpec command) {
        String all = System.console() == null ? "" : "012";
        return new Terminal(
                command.commandLine().getOut(),
                command.commandLine().getErr(),
                System.getProperty(DESCRIPTORS, all),
                !present("NO_COLOR") && !"dumb".equals(System.getenv("TERM")));
    }

    private static boolean present(String variable) {
        return Optional.ofNullable(System.getenv(variable))
                .filter(text -> !text.isEmpty())
                .isPresent();
    }

    /** Prompts for a line of input. Returns empty without a terminal. */
    public Optional<String> ask(String question) {
        return console().map(console -> console.readLine("%s", question));
    }

    /** The same, unseen. */
    public Optional<String> password(String question) {
        return console().map(console -> console.readPassword("%s", question)).map(String::new);
    }

    private Optional<Console> console() {
        return descriptors.contains("0") ? Optional.ofNullable(System.console()) : Optional.empty();
    }

    /** Whether people type what the command reads. */
    public boolean typed() {
        return descriptors.contains("0");
    }

    /** Whether people read what it prints, rather than a file or a program. */
    public boolean read() {
        return descriptors.contains("1");
    }

    /** Whether standard error is a terminal, on which a line can be overwritten. */
    public boolean watched() {
        return descriptors.contains("2");
    }

    public PrintWriter out() {
        return out;
    }

    /** Whether the reader has closed the output, as with {@code | head}. */
    public boolean closed() {
        return out.checkError();
    }

    public synchronized void print(String text) {
        out.println(text);
        out.flush();
    }

    /** Shows {@code text} in place of the previous text, or appends it without a terminal. */
    public synchronized void screen(String text) {
        if (read()) { // home; each line up to its end, then the rest
            String lines = text.replace(System.lineSeparator(), "\u001b[K" + System.lineSeparator());
            out.print("\u001b[H" + lines + "\u001b[K" + System.lineSeparator() + "\u001b[J");
            out.flush();
        } else {
            event(text);
        }
    }

    /** A line that begins with the time of day: something happened. */
    public void event(String text) {
        LocalTime now = LocalTime.now(ZoneId.systemDefault()).truncatedTo(ChronoUnit.SECONDS);
        print(DateTimeFormatter.ISO_LOCAL_TIME.format(now) + " " + text);
    }

    /** For people, beside what the command answers. */
    public synchronized void message(String text) {
        err.println(text);
        err.flush();
    }

    /** Writes over the last line of messages. */
    synchronized void overwrite(String text) {
        err.print("\r\u001b[K" + text);
        err.flush();
    }

    /** {@code text} in a colour where that can be seen. */
    public String colour(Colour colour, String text) {
        return colours && read() ? "\u001b[" + colour.code + "m" + text + "\u001b[0m" : text;
    }

    /** The colours, by meaning. */
    public enum Colour {
        GOOD("32"),
        WARNING("33"),
        BAD("31"),
        STRONG("1");

        private final String code;

        Colour(String code) {
            this.code = code;
        }
    }
}
