package io.shareddb.server.endtoend;

import com.google.gson.JsonObject;
import com.microsoft.playwright.CDPSession;
import com.microsoft.playwright.Page;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.DoubleSupplier;
import java.util.stream.Collectors;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Benchmarks the web UI of a cluster that runs on this machine. {@code bench/pages.sh} starts it. Not thread-safe. */
@Command(
        name = "bench/pages.sh",
        mixinStandardHelpOptions = true,
        showDefaultValues = true,
        description = "Benchmarks the web UI of a running cluster. Leaves the database page_figures"
                + " behind (1 GB per node).")
@SuppressWarnings("FieldCanBeFinal") // Picocli sets the fields.
final class PageFigures implements Callable<Integer> {
    private static final int RUNS = 7;
    private static final int ROWS = 10_000_000;
    private static final int BATCH = 100_000;
    private static final int COLUMNS = 200;
    private static final int SESSIONS = 500;

    enum Part {
        FILL,
        FIRST,
        LARGE,
        SESSIONS,
        MEMORY
    }

    @Option(names = "--admin-port", description = "Admin port of any node.")
    private int adminPort = 8008;

    @Option(names = "--mysql-ports", split = ",", description = "Client ports of all nodes.")
    private List<Integer> clientPorts = new ArrayList<>(List.of(3307, 3308, 3309));

    @Option(names = "--password-file", description = "File that contains the password of root.")
    private Path passwordFile = Path.of("shareddb-data", "password");

    @Option(names = "--parts", split = ",", description = "Parts to run. LARGE requires an earlier run of FILL.")
    private List<Part> parts = new ArrayList<>(List.of(Part.values()));

    @Option(names = "--minutes", description = "How long the overview stays open.")
    private int minutes = 60;

    public static void main(String[] arguments) {
        System.exit(new CommandLine(new PageFigures())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws IOException, SQLException {
        try (Browser browser = Browser.start()) {
            browser.logIn(url(""), password());
            for (Part part : parts) {
                switch (part) {
                    case FILL -> createTables();
                    case FIRST -> measureFirstPage(browser.page());
                    case LARGE -> measureLargeTables(browser);
                    case SESSIONS -> measureSessions(browser);
                    case MEMORY -> measureMemory(browser);
                }
            }
            List<String> problems = browser.problems(); // A node that crashed also shows up in this list.
            problems.forEach(System.err::println);
            return problems.isEmpty() ? 0 : 1;
        }
    }

    private String url(String view) {
        return "http://127.0.0.1:" + adminPort + "/#/" + view;
    }

    private String password() throws IOException {
        return Files.readString(passwordFile).strip();
    }

    private Connection connect(int client) throws IOException, SQLException {
        String url = "jdbc:mysql://127.0.0.1:" + clientPorts.get(client % clientPorts.size());
        return DriverManager.getConnection(url + "/?sslMode=DISABLED&allowPublicKeyRetrieval=true", "root", password());
    }

    /**
     * Creates the test tables. Most columns are added after the rows have been inserted, because an instant {@code ADD
     * COLUMN} takes neither time nor space.
     */
    private void createTables() throws IOException, SQLException {
        try (Connection connection = connect(0);
                Statement sql = connection.createStatement()) {
            sql.execute("DROP DATABASE IF EXISTS page_figures");
            sql.execute("CREATE DATABASE page_figures");
            sql.execute("USE page_figures");
            sql.execute("CREATE TABLE documents (id INT PRIMARY KEY, body LONGTEXT, scan LONGBLOB)");
            sql.execute("INSERT INTO documents VALUES (1, REPEAT('some text ', 1000000), NULL)");
            sql.execute("INSERT INTO documents VALUES (2, NULL, REPEAT(0xff, 10000000))");
            sql.execute("CREATE TABLE wide (id INT PRIMARY KEY, c2 INT)");
            sql.execute("INSERT INTO wide VALUES (1, 1)");
            int rows = 1;
            while (rows < ROWS) {
                rows += sql.executeUpdate("INSERT INTO wide SELECT id + " + rows + ", id % 1000 FROM wide WHERE id <= "
                        + Math.min(BATCH, ROWS - rows));
            }
            sql.execute(IntStream.rangeClosed(3, COLUMNS)
                    .mapToObj(column -> "ADD c" + column + " SMALLINT DEFAULT " + column)
                    .collect(Collectors.joining(", ", "ALTER TABLE wide ", "")));
        }
    }

    /**
     * Measures the time from the start of the navigation until the cluster diagram is in the page, by the browser's
     * clock.
     */
    private void measureFirstPage(Page page) {
        page.addInitScript("""
                window.shown = new Promise(done => new MutationObserver((_, observer) => {
                  if (!document.querySelector('.node-card')) return;
                  observer.disconnect();
                  done(performance.now());
                }).observe(document, { childList: true, subtree: true }))""");
        CDPSession devTools = page.context().newCDPSession(page);
        DoubleSupplier load = () -> {
            page.navigate("about:blank");
            page.navigate(url("overview"));
            return toDouble(page.evaluate("window.shown"));
        };
        report("first page, empty cache", () -> {
            devTools.send("Network.clearBrowserCache");
            return load.getAsDouble();
        });
        double bytes = toDouble(
                page.evaluate("performance.getEntries().reduce((sum, one) => sum + (one.transferSize ?? 0), 0)"));
        System.out.printf(Locale.ROOT, "first page: %.0f kB%n", bytes / 1000);
        report("first page, warm cache", load);
    }

    private void measureLargeTables(Browser browser) {
        Page page = browser.page();
        String wide = "data/page_figures/wide";
        measure(browser, "large table, open", "nodes", () -> browser.open(url(wide)), "[role=gridcell]");
        measure(
                browser,
                "large table, next page",
                wide,
                () -> page.click("[aria-label='Next rows']"),
                cellSelector(ROWS - 100));
        measure(
                browser,
                "large table, filter by key",
                wide,
                () -> page.navigate(url(wide + "?filter=id:le:5000000")),
                cellSelector(5_000_000));
        measure(
                browser,
                "large table, last cell",
                wide,
                () -> page.press(cellSelector(ROWS), "Control+End"),
                "[aria-colindex='201']:focus");
        String documents = "data/page_figures/documents";
        measure(browser, "table with values of 10 MB", "nodes", () -> browser.open(url(documents)), "[role=gridcell]");
        measure(
                browser,
                "text of 10 MB",
                documents,
                () -> page.dblclick("[role=gridcell]:has-text('some')"),
                "dialog pre");
        measure(
                browser,
                "bytes of 10 MB",
                documents,
                () -> page.dblclick("[role=gridcell]:has-text('0xff')"),
                "dialog pre");
        browser.open(url("query"));
        browser.field("Row limit").selectOption("100000");
        String sql = "SELECT id, c2, c3, c4, MD5(id), NOW() FROM page_figures.wide";
        measure(browser, "result of 100,000 rows", "query", () -> browser.runQuery(sql), "[aria-rowcount='100001']");
    }

    private void measureSessions(Browser browser) throws IOException, SQLException {
        List<Connection> clients = new ArrayList<>();
        try {
            while (clients.size() < SESSIONS) {
                clients.add(connect(clients.size()));
            }
            measure(
                    browser,
                    SESSIONS + " sessions",
                    "nodes",
                    () -> browser.open(url("sessions")),
                    "tr:nth-child(" + SESSIONS + ")");
        } finally {
            for (Connection client : clients) {
                client.close();
            }
        }
    }

    /** Prints the memory that the scripts and the document retain after a garbage collection, once per minute. */
    private void measureMemory(Browser browser) {
        Page page = browser.page();
        page.navigate("about:blank");
        browser.open(url("overview"));
        CDPSession devTools = page.context().newCDPSession(page);
        for (int minute = 0; minute <= minutes; minute++) {
            if (minute > 0) {
                page.waitForTimeout((double) Duration.ofMinutes(1).toMillis());
            }
            devTools.send("HeapProfiler.collectGarbage");
            JsonObject heap = devTools.send("Runtime.getHeapUsage");
            double bytes = heap.entrySet().stream()
                    .filter(part -> !part.getKey().equals("totalSize"))
                    .mapToDouble(part -> part.getValue().getAsDouble())
                    .sum();
            System.out.printf(
                    Locale.ROOT,
                    "overview after %d min: %.2f MB, %s%n",
                    minute,
                    bytes / 1e6,
                    devTools.send("Memory.getDOMCounters"));
        }
    }

    private static String cellSelector(int value) {
        return "[role=gridcell]:text-is('" + value + "')";
    }

    /**
     * Measures the time from an action in {@code view} until {@code selector} is rendered. The time includes the
     * overhead of browser automation.
     */
    private void measure(Browser browser, String label, String view, Runnable action, String selector) {
        report(label, () -> {
            browser.open(url("nodes"));
            browser.open(url(view));
            long start = System.nanoTime();
            action.run();
            browser.page()
                    .waitForCondition(() -> browser.page().locator(selector).count() > 0);
            browser.awaitFrames();
            double millis = (System.nanoTime() - start) / 1e6;
            browser.page().keyboard().press("Escape");
            return millis;
        });
    }

    private static void report(String label, DoubleSupplier run) {
        double[] millis = DoubleStream.generate(run).limit(RUNS).sorted().toArray();
        System.out.printf(
                Locale.ROOT,
                "%s: median %.0f ms (%.0f to %.0f)%n",
                label,
                millis[RUNS / 2],
                millis[0],
                millis[RUNS - 1]);
    }

    private static double toDouble(@Nullable Object value) {
        return ((Number) Objects.requireNonNull(value)).doubleValue();
    }
}
