package io.shareddb.launcher.terminal;

import io.shareddb.api.admin.query.CsvWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Prints rows as they arrive. {@link #close} prints any buffered rows and leaves the writer open. Not thread-safe. */
public interface RowPrinter extends AutoCloseable {
    /**
     * Prints or buffers the next row.
     *
     * @param cells one cell per heading; null stands for SQL {@code NULL}
     */
    void printRow(List<@Nullable String> cells);

    @Override
    void close();

    /** Prints CSV. The caller passes the headings as the first row. Not thread-safe. */
    final class Csv implements RowPrinter {
        private static final int BUFFER_BYTES = 8 << 10;

        private final PrintWriter out;
        private final ByteArrayOutputStream lines = new ByteArrayOutputStream();
        private final CsvWriter csv;

        Csv(PrintWriter out, boolean allowFormulas) {
            this.out = out;
            this.csv = new CsvWriter(lines, "\n", allowFormulas);
        }

        @Override
        public void printRow(List<@Nullable String> cells) {
            try {
                for (String cell : cells) {
                    csv.writeText(cell);
                }
                csv.endLine();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            if (lines.size() >= BUFFER_BYTES) {
                printLines();
            }
        }

        private void printLines() {
            out.print(lines.toString(StandardCharsets.UTF_8));
            lines.reset();
        }

        @Override
        public void close() {
            printLines();
            out.flush();
        }
    }

    /** Prints TSV with the escapes of {@code mysql --batch}. The caller passes the headings as the first row. */
    record Tsv(PrintWriter out) implements RowPrinter {
        @Override
        public void printRow(List<@Nullable String> cells) {
            out.print(cells.stream().map(Tsv::escape).collect(Collectors.joining("\t")) + '\n');
        }

        private static String escape(@Nullable String cell) {
            return cell == null
                    ? "NULL"
                    : cell.replace("\\", "\\\\")
                            .replace("\t", "\\t")
                            .replace("\n", "\\n")
                            .replace("\0", "\\0");
        }

        @Override
        public void close() {
            out.flush();
        }
    }

    /**
     * Prints a table in the style of the {@code mariadb} client. A multi-line value stays within its column.
     *
     * <p>The column widths are computed from the first 1,000 rows, so that a large result is not held in memory. Not
     * thread-safe.
     */
    final class BoxTable implements RowPrinter {
        private static final int SAMPLE_ROWS = 1000;

        private final PrintWriter out;
        private final List<String> headings;
        private final List<Boolean> numeric;
        private final int[] widths;
        private final List<List<@Nullable String>> sample = new ArrayList<>();
        private boolean headerPrinted;

        /**
         * Creates a table that prints to {@code out}.
         *
         * @param numeric for each column, whether it is right-aligned
         */
        public BoxTable(PrintWriter out, List<String> headings, List<Boolean> numeric) {
            this.out = out;
            this.headings = headings;
            this.numeric = numeric;
            widths = headings.stream().mapToInt(TextWidth::of).toArray();
        }

        @Override
        public void printRow(List<@Nullable String> cells) {
            if (headerPrinted) {
                printCells(cells, true);
                return;
            }
            sample.add(cells);
            if (sample.size() == SAMPLE_ROWS) {
                printHeaderAndSample();
            }
        }

        @Override
        public void close() {
            if (!headerPrinted) {
                printHeaderAndSample();
            }
            printBorder();
            out.flush();
        }

        private void printHeaderAndSample() {
            headerPrinted = true;
            for (List<@Nullable String> row : sample) {
                for (int i = 0; i < widths.length; i++) {
                    for (String line : lines(row.get(i))) {
                        widths[i] = Math.max(widths[i], TextWidth.of(line));
                    }
                }
            }
            printBorder();
            printCells(new ArrayList<>(headings), false);
            printBorder();
            sample.forEach(row -> printCells(row, true));
            sample.clear();
        }

        private void printCells(List<@Nullable String> cells, boolean alignNumbers) {
            List<List<String>> columns = cells.stream().map(BoxTable::lines).toList();
            int height = columns.stream().mapToInt(List::size).max().orElse(1);
            for (int lineIndex = 0; lineIndex < height; lineIndex++) {
                StringBuilder line = new StringBuilder("|");
                for (int column = 0; column < widths.length; column++) {
                    String text = lineIndex < columns.get(column).size()
                            ? columns.get(column).get(lineIndex)
                            : "";
                    line.append(' ')
                            .append(TextWidth.pad(text, widths[column], alignNumbers && numeric.get(column)))
                            .append(" |");
                }
                out.println(line);
            }
        }

        private void printBorder() {
            StringBuilder line = new StringBuilder("+");
            for (int width : widths) {
                line.append("-".repeat(width + 2)).append('+');
            }
            out.println(line);
        }

        private static List<String> lines(@Nullable String cell) {
            return cell == null
                    ? List.of("NULL")
                    : List.of(TextWidth.sanitize(cell).split("\n", -1));
        }
    }
}
