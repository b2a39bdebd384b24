package io.shareddb.server.endtoend;

import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.ColorScheme;
import io.shareddb.junit.TestCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Takes the screenshots of the documentation from a small shop under load. suites.md has the command. */
@OnFeatureCluster
class Screenshots {

    private static final int CUSTOMERS = 500;
    /** The duration of the load, which is long enough to fill the charts. */
    private static final Duration LOAD_DURATION =
            Duration.ofSeconds(Integer.getInteger("shareddb.screenshots.seconds", 90));

    private static final List<String> NAMES = List.of(
            "Ada Lindqvist", "Bram de Wit", "Chiara Conti", "Dawit Haile", "Elif Kaya", "Greta Vogel", "Hana Sato");
    private static final List<String> CITIES = List.of("Utrecht", "Gdańsk", "Lyon", "Porto", "Graz", "Aarhus");

    private static final String QUERY = """
            SELECT c.city, COUNT(*) AS orders, SUM(o.total) AS revenue
            FROM shop.orders o JOIN shop.customers c ON c.id = o.customer_id
            GROUP BY c.city ORDER BY revenue DESC""";

    @Test
    void everyPageInBothThemesAndOnAPhone(TestCluster cluster) throws Exception {

        Path folder = Files.createDirectories(Path.of(System.getProperty("shareddb.screenshots", "target/screenshots"))
                .toAbsolutePath());
        ExecutorService clients =
                Executors.newFixedThreadPool(2 * cluster.nodes().size());
        try (Browser browser = Browser.start()) {
            createShop(cluster);
            for (int client = 0; client < 2 * cluster.nodes().size(); client++) {
                int node = client % cluster.nodes().size();
                clients.execute(() -> generateLoad(cluster, node));
            }
            browser.logIn(Browser.baseUrl(cluster.node(0)));
            browser.page().waitForTimeout((double) LOAD_DURATION.toMillis());
            for (String view :
                    Stream.concat(Browser.VIEWS.stream(), Stream.of("login")).toList()) {
                browser.open(Browser.baseUrl(cluster.node(0)) + view);
                if (view.equals("query")) {
                    browser.runQuery(QUERY);
                    browser.awaitLoaded();
                }
                takeScreenshot(browser, folder, view, "light");
                browser.setColorScheme(ColorScheme.DARK);
                takeScreenshot(browser, folder, view, "dark");
                browser.setColorScheme(ColorScheme.LIGHT);
                browser.resize(Browser.PHONE_WIDTH);
                takeScreenshot(browser, folder, view, "phone");
                browser.resize(Browser.DESKTOP_WIDTH);
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private static void takeScreenshot(Browser browser, Path folder, String view, String variant) {
        Path file = folder.resolve(view.replaceAll("\\W+", "-") + "-" + variant + ".png");
        browser.page().screenshot(new Page.ScreenshotOptions().setPath(file));
    }

    private static void createShop(TestCluster cluster) throws SQLException {
        try (Connection connection = cluster.node(0).connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE shop");
            statement.execute("CREATE TABLE shop.customers (id INT UNSIGNED PRIMARY KEY AUTO_INCREMENT,"
                    + " name VARCHAR(80) NOT NULL, city VARCHAR(40), newsletter BOOLEAN NOT NULL DEFAULT 0,"
                    + " created_at DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP, KEY (city))");
            statement.execute("CREATE TABLE shop.orders (id BIGINT UNSIGNED PRIMARY KEY AUTO_INCREMENT,"
                    + " customer_id INT UNSIGNED NOT NULL, status ENUM('new','paid','sent') NOT NULL DEFAULT 'new',"
                    + " total DECIMAL(10,2) NOT NULL, placed_at DATETIME(3) NOT NULL DEFAULT CURRENT_TIMESTAMP(3),"
                    + " gift_note VARCHAR(200), FOREIGN KEY (customer_id) REFERENCES shop.customers (id))");
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO shop.customers (name, city, newsletter) VALUES (?, ?, ?)")) {
                for (int i = 0; i < CUSTOMERS; i++) {
                    insert.setString(1, NAMES.get(i % NAMES.size()));
                    insert.setString(2, i % 11 == 0 ? null : CITIES.get(i % CITIES.size()));
                    insert.setInt(3, i % 3 == 0 ? 1 : 0);
                    insert.addBatch();
                }
                connection.setAutoCommit(false); // Separate commits would dwarf the rest of the charts.
                insert.executeBatch();
                connection.commit();
            }
        }
    }

    /** Places orders and reads customers until the thread is interrupted. */
    private static void generateLoad(TestCluster cluster, int node) {
        try (Connection connection = cluster.node(node).connect("shop");
                PreparedStatement order =
                        connection.prepareStatement("INSERT INTO orders (customer_id, total) VALUES (?, ?)");
                Statement select = connection.createStatement()) {
            for (int i = 1; !Thread.interrupted(); i++) {
                order.setInt(1, 1 + i % CUSTOMERS);
                order.setInt(2, 5 + i * 7 % 200);
                order.execute();
                for (int read = 0; read < 5; read++) {
                    select.executeQuery("SELECT name, city FROM customers WHERE id = " + (1 + i * 13 % CUSTOMERS))
                            .close();
                }
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        } catch (SQLException e) {
            throw new IllegalStateException("the sample application lost its database connection", e);
        }
    }
}
