package io.shareddb.launcher.terminal;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Prints a table in the style of the {@code mariadb} client. A multi-line value stays within its column.
 *
 * <p>The column widths are computed from the first 1,000 rows, so that a large result is not held in memory. Not
 * thread-safe.
 */
public final class BoxTable implements RowPrinter {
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
        for (int y = 0; y < height; y++) {
            StringBuilder line = new StringBuilder("|");
            for (int x = 0; x < widths.length; x++) {
                String text = y < columns.get(x).size() ? columns.get(x).get(y) : "";
                line.append(' ')
                        .append(TextWidth.pad(text, widths[x], alignNumbers && numeric.get(x)))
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
        return cell == null ? List.of("NULL") : List.of(TextWidth.sanitize(cell).split("\n", -1));
    }
}
