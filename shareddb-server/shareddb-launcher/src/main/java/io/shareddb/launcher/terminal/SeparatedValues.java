package io.shareddb.launcher.terminal;

import java.io.PrintWriter;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints CSV or TSV, one row per line. The caller passes the headings as the first row. Not thread-safe. */
public final class SeparatedValues implements RowPrinter {
    private final PrintWriter out;
    private final String separator;
    private final Function<@Nullable String, String> quoting;

    private SeparatedValues(PrintWriter out, String separator, Function<@Nullable String, String> quoting) {
        this.out = out;
        this.separator = separator;
        this.quoting = quoting;
    }

    /** Returns a CSV printer. {@code NULL} is printed as an empty field, and the empty string as a pair of quotes. */
    public static RowPrinter csv(PrintWriter out) {
        return new SeparatedValues(out, ",", SeparatedValues::quoteCsv);
    }

    /** Returns a TSV printer with the format of {@code mariadb --batch}. */
    public static RowPrinter tsv(PrintWriter out) {
        return new SeparatedValues(out, "\t", SeparatedValues::escapeTsv);
    }

    @Override
    public void printRow(List<@Nullable String> cells) {
        out.print(cells.stream().map(quoting).collect(Collectors.joining(separator)) + '\n');
    }

    @Override
    public void close() {
        out.flush();
    }

    private static String quoteCsv(@Nullable String cell) {
        if (cell == null) {
            return "";
        }
        boolean plain = !cell.isEmpty() && cell.chars().noneMatch(c -> c == ',' || c == '"' || c == '\n' || c == '\r');
        return plain ? cell : '"' + cell.replace("\"", "\"\"") + '"';
    }

    private static String escapeTsv(@Nullable String cell) {
        return cell == null
                ? "NULL"
                : cell.replace("\\", "\\\\")
                        .replace("\t", "\\t")
                        .replace("\n", "\\n")
                        .replace("\0", "\\0");
    }
}
