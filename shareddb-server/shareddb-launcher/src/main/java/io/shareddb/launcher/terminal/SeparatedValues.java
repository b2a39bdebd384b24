package io.shareddb.launcher.terminal;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One row a line, the first one for the headings. One thread. */
public final class SeparatedValues implements RowPrinter {
    private final PrintWriter out;
    private final String separator;
    private final Function<@Nullable String, String> quoting;

    private SeparatedValues(PrintWriter out, String separator, Function<@Nullable String, String> quoting) {
        this.out = out;
        this.separator = separator;
        this.quoting = quoting;
    }

    /** With commas; NULL is nothing, the empty string a pair of quotes. */
    public static RowPrinter csv(PrintWriter out) {
        return new SeparatedValues(out, ",", SeparatedValues::quoted);
    }

    /** With tabs, as {@code mariadb --batch} does. */
    public static RowPrinter tsv(PrintWriter out) {
        return new SeparatedValues(out, "\t", SeparatedValues::escaped);
    }

    @Override
    public void row(List<@Nullable String> cells) {
        out.print(cells.stream().map(quoting).collect(Collectors.joining(separator)) + '\n');
    }

    @Override
    public void close() {
        out.flush();
    }

    private static String quoted(@Nullable String cell) {
        if (cell == null) {
            return "";
        }
        boolean plain = !cell.isEmpty() && cell.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
        return plain ? cell : '"' + cell.replace("\"", "\"\"") + '"';
    }

    private static String escaped(@Nullable String cell) {
        return cell == null
                ? "NULL"
                : cell.replace("\\", "\\\\")
                        .replace("\t", "\\t")
                        .replace("\n", "\\n")
                        .replace("\0", "\\0");
    }
}
