package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Engines;
import io.shareddb.junit.internal.Poll;
import io.shareddb.junit.internal.Processes;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the web UI in a browser, against three real nodes. */
@OnFeatureCluster
@Tag(Tags.BROWSER)
class WebUiIT {
    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(3);
    /** Awkward or malicious values that applications and attackers may store. */
    private static final List<String> HOSTILE_VALUES = List.of(
            "<img src=x onerror=alert(1)>",
            "</td><script>alert(1)</script>",
            "\u202eright to left\u2067 and not back",
            "x".repeat(10_000),
            "${constructor} {{7*7}}",
            "two\nlines");

    private static TestCluster cluster;

    @SuppressWarnings("NullAway.Init") // Initialized by start().
    private static Browser browser;

    @BeforeAll
    static void start(TestCluster shared) throws IOException, SQLException {

        cluster = shared;
        browser = Browser.start();

        try (Connection connection = cluster.node(0).connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("CREATE DATABASE shop");
            statement.execute("CREATE TABLE shop.customers (id BIGINT UNSIGNED PRIMARY KEY AUTO_INCREMENT,"
                    + " name VARCHAR(80) NOT NULL, city VARCHAR(40), balance DECIMAL(30,10), photo VARBINARY(20))");
            statement.execute("INSERT INTO shop.customers VALUES (1, 'Ada', 'Lyon', 12.5, 0x00ff),"
                    + " (2, 'Bram', NULL, 12345678901234567890.0123456789, NULL),"
                    + " (18446744073709551614, '', '', 0, '')");
        }
        browser.logIn(pageUrl(0, ""));
    }

    @AfterAll
    static void stop() {
        if (browser != null) {
            browser.close();
        }
    }

    @BeforeEach
    void resetBrowserAndAwaitHealthy() {
        browser.page().navigate("about:blank"); // Discards dialogs, requests and streams of the previous test.
        browser.resize(Browser.DESKTOP_WIDTH);
        cluster.awaitHealthy();
        browser.problems();
    }

    private static String pageUrl(int node, String view) {
        return Browser.baseUrl(cluster.node(node)) + view;
    }

    private static Locator button(String name) {
        return browser.button(name);
    }

    /** Executes the statements through node1, so that its pages show the changes immediately. */
    private static void execute(String... statements) throws SQLException {
        try (Connection connection = cluster.node(0).connect("shop");
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    private static void awaitText(String text) {
        browser.page().getByText(text).first().waitFor();
    }

    private static void confirm(String action) {
        browser.page().getByRole(AriaRole.DIALOG).locator(button(action)).click();
    }

    /**
     * Opens the overview and waits until it shows all nodes as healthy. A restarted node is healthy shortly before its
     * peers know it.
     */
    private static void openHealthyOverview(int node) {
        browser.open(pageUrl(node, "overview"));
        awaitText("3 of 3 nodes healthy");
    }

    private static Locator cell(String text) {
        return browser.page()
                .getByRole(
                        AriaRole.GRIDCELL,
                        new Page.GetByRoleOptions().setName(text).setExact(true));
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void everyPageIsAccessibleInBothThemesAndFitsAPhone() throws Exception {
        execute("/* The statements page lists this comment with an empty digest. */");
        List<String> problems = new ArrayList<>();
        for (String view : Browser.VIEWS) {
            browser.open(pageUrl(0, view));
            for (ColorScheme theme : List.of(ColorScheme.LIGHT, ColorScheme.DARK)) {
                browser.setColorScheme(theme);
                browser.accessibilityViolations()
                        .forEach(violation -> problems.add(view + " " + theme + ": " + violation));
            }
            browser.resize(Browser.PHONE_WIDTH);
            browser.clippedText().forEach(text -> problems.add(view + " has clipped text at phone width: " + text));
            browser.resize(Browser.DESKTOP_WIDTH);
            browser.problems().forEach(browserError -> problems.add(view + ": " + browserError));
        }
        assertThat(problems).isEmpty();
    }

    @Test
    void aMistakeAfterABackupIsPreviewedAndRolledBackOnAllNodes() throws Exception {
        String longName = "W".repeat(60); // The preview lists it as a scope, and must still fit a phone.
        execute("CREATE DATABASE " + longName);
        execute("CREATE TABLE prices (id INT PRIMARY KEY, cents INT)", "INSERT INTO prices VALUES (1, 700), (2, 80)");
        browser.open(pageUrl(0, "backups"));
        button("Create backup").click();
        browser.field("Name").fill("before-sale");
        confirm("Create backup");
        link("Restore before-sale").waitFor();
        assertAccessibleAndNotClipped();

        execute("INSERT INTO prices VALUES (3, 9)", "UPDATE prices SET cents = 0");
        browser.open(pageUrl(0, "transactions?table=shop.prices&kind=update"));
        browser.page().locator(".transaction-list a").first().click();
        link("Query before it").click();
        awaitText("This tab reads the data as of");
        browser.runQuery("SELECT SUM(cents) FROM shop.prices");
        cell("789").waitFor();
        button("Back to now").click();
        button("Run").click();
        cell("0").waitFor();

        browser.page().goBack();
        link("Restore to before it").click();
        awaitText("Nothing has changed yet");
        assertThat(browser.page().locator("ins").allTextContents()).containsExactlyInAnyOrder("700", "80", "9");
        browser.page()
                .getByLabel("Restore scope")
                .filter(new Locator.FilterOptions().setHasText(longName))
                .waitFor();
        assertAccessibleAndNotClipped();
        assertPricesOnAllEngines("0", "0", "0");
        button("Restore …").click();
        typeNameAndConfirm("Restore");
        link("Undo …").waitFor();
        assertPricesOnAllEngines("700", "80", "9");

        browser.open(pageUrl(0, "backups"));
        button("Delete before-sale").click();
        typeNameAndConfirm("Delete");
        awaitText("before-sale was deleted");
        execute("DROP DATABASE " + longName);
        assertThat(browser.problems()).isEmpty();
    }

    private static Locator link(String name) {
        return browser.page()
                .getByRole(
                        AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    private static void typeNameAndConfirm(String action) {
        browser.page()
                .getByLabel("to confirm")
                .fill(browser.page().locator("dialog label b").innerText());
        confirm(action);
    }

    private static void assertAccessibleAndNotClipped() throws IOException {
        browser.page()
                .getByRole(AriaRole.DIALOG)
                .waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.DETACHED));
        assertThat(browser.accessibilityViolations()).isEmpty();
        browser.resize(Browser.PHONE_WIDTH);
        assertThat(browser.clippedText()).isEmpty();
        browser.resize(Browser.DESKTOP_WIDTH);
    }

    private static void assertPricesOnAllEngines(String... cents) throws Exception {
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connectEngine();
                    Statement statement = connection.createStatement()) {
                cluster.awaitHealthy();
                Poll.until(
                        "node " + node.index() + " has the prices " + List.of(cents),
                        RECOVERY_TIMEOUT,
                        () -> Engines.column(statement, "SELECT cents FROM shop.prices ORDER BY id")
                                .equals(List.of(cents)));
            }
        }
    }

    @Test
    void clusterDiagramShowsAFailover() throws Exception {
        TestNode leader = cluster.leader();
        openHealthyOverview((leader.index() + 1) % cluster.nodes().size());
        browser.page().locator("[data-box=leader]").getByText(leader.name()).waitFor();
        // The node restarts automatically, so the page itself must record what it showed during the outage.
        browser.page().evaluate("""
                node => {
                  new MutationObserver(() => {
                    const card = document.querySelector(`[data-box=${node}] .unreachable`);
                    if (card?.textContent.includes('No response')) document.body.dataset.seen = node;
                  }).observe(document.querySelector('main'), { childList: true, attributes: true, subtree: true });
                }""", leader.name());
        Processes.kill(leader.operatorPid());
        browser.page().locator("body[data-seen]").waitFor();
        browser.page().locator("[data-box=leader] .node-card.leading").waitFor();
    }

    @Test
    void pageLinksToOtherNodesWhenItsNodeDies() throws Exception {
        TestNode node = cluster.follower();
        openHealthyOverview(node.index());
        Processes.kill(node.operatorPid());

        awaitText("The state of the cluster is unknown");
        browser.page()
                .getByRole(AriaRole.ALERT)
                .filter(new Locator.FilterOptions().setHasText(node.name() + " is unreachable"))
                .getByRole(AriaRole.LINK)
                .first()
                .click();
        awaitText("Served by node" + (node.index() == 0 ? 2 : 1)); // No second login is needed.
    }

    @Test
    void tableListFindsADatabaseAndHidesTheOthers() {
        browser.open(pageUrl(cluster.leader().index(), "data"));

        browser.field("Find table").fill("no such name");
        awaitText("No database or table has this name");
        assertThat(browser.page().locator(".table-list summary").count()).isZero();

        browser.field("Find table").fill("shop.cust");
        browser.page().locator(".table-list a:has-text('customers')").waitFor();
        assertThat(browser.page().locator(".table-list a").count()).isOne();
    }

    @Test
    void tableListShowsNoRowCountForAView() throws Exception {
        execute("CREATE VIEW shop.everyone AS SELECT * FROM shop.customers");
        try {
            browser.open(pageUrl(cluster.leader().index(), "data/shop/customers"));
            assertThat(browser.page()
                            .locator(".table-list a:has-text('everyone') small")
                            .textContent())
                    .isEqualTo("view");
        } finally {
            execute("DROP VIEW shop.everyone");
        }
    }

    @Test
    void editedRowIsReplicatedToAllNodes() throws Exception {
        browser.open(pageUrl(cluster.follower().index(), "data/shop/customers"));
        cell("Lyon").dblclick();
        browser.page().keyboard().type("Utrecht");
        browser.page().keyboard().press("Enter");
        button("Save").click();
        browser.page().getByText("Saved (transaction").waitFor();
        for (TestNode node : cluster.nodes()) {
            try (Connection connection = node.connect("shop");
                    Statement statement = connection.createStatement()) {
                Poll.until("the new city on node" + (node.index() + 1), RECOVERY_TIMEOUT, () -> {
                    try (ResultSet row = statement.executeQuery("SELECT city FROM customers WHERE id = 1")) {
                        return row.next() && row.getString(1).equals("Utrecht");
                    }
                });
            }
        }
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void theHistoryOfARowIsReachedFromItsTable() throws Exception {
        execute(
                "CREATE TABLE shop.visits (id INT PRIMARY KEY, place TEXT)",
                "INSERT INTO shop.visits VALUES (1, 'Ghent'), (2, 'Porto')",
                "UPDATE shop.visits SET place = 'Turin' WHERE id = 1");
        browser.open(pageUrl(cluster.leader().index(), "data/shop/visits"));
        cell("Turin").click();
        button("History of selected row").click();
        browser.page().locator(".row-history del").getByText("Ghent").waitFor();
        assertThat(browser.page().textContent(".transaction-list"))
                .contains("Turin", "root@127.0.0.1")
                .doesNotContain("Porto");
        assertThat(browser.accessibilityViolations()).isEmpty();
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void valuesAreExactAndNullEmptyAndBytesDiffer() {
        browser.open(pageUrl(0, "data/shop/customers"));
        for (String value :
                List.of("18446744073709551614", "12345678901234567890.0123456789", "NULL", "empty", "2 bytes 0x00ff")) {
            cell(value).first().waitFor();
        }
    }

    @Test
    void aResultNamesItsNodeAndTransaction() {
        browser.open(pageUrl(0, "query"));
        browser.runQuery("SELECT ';'; SELECT 6 * 7 AS answer; -- the one at the cursor");
        cell("42").waitFor();
        assertThat(browser.page().getByLabel("Result").first().textContent())
                .containsPattern("Statement 2 of 2: 1 row in .* from node[123] .* at transaction \\d");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void hostileValuesAreEscapedAndKeepTheLayout() throws Exception {
        try (Connection connection = cluster.node(0).connect("shop");
                Statement statement = connection.createStatement();
                var insert = connection.prepareStatement(
                        "INSERT INTO hostile (`" + HOSTILE_VALUES.get(0) + "`) VALUES (?)")) {
            statement.execute(
                    "CREATE TABLE hostile (id INT PRIMARY KEY AUTO_INCREMENT, `" + HOSTILE_VALUES.get(0) + "` TEXT)");
            for (String text : HOSTILE_VALUES) {
                insert.setString(1, text);
                insert.execute();
            }
        }
        browser.open(pageUrl(0, "data/shop/hostile"));
        cell(HOSTILE_VALUES.get(1)).waitFor();
        cell("‹U+202E›right to left‹U+2067› and not back").waitFor();
        cell("two↵lines").waitFor();
        browser.resize(Browser.PHONE_WIDTH);
        assertThat(browser.clippedText()).isEmpty();
        browser.resize(Browser.DESKTOP_WIDTH);
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void hostileNamesErrorsAndStatementsAreEscapedAndKeepTheLayout() throws Exception {
        String name = "`" + HOSTILE_VALUES.get(0) + "\u202e?#" + "W".repeat(20) + "`";
        execute("CREATE DATABASE " + name, "CREATE TABLE " + name + "." + name + " (" + name + " INT PRIMARY KEY)");
        browser.resize(Browser.PHONE_WIDTH);
        browser.open(pageUrl(0, "data"));
        browser.field("Find table").fill("onerror");
        browser.page().click(".table-list a");
        awaitText("The table is empty");
        assertThat(browser.clippedText()).isEmpty();
        try (Connection connection = cluster.node(0).connect("");
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT '" + String.join("", HOSTILE_VALUES) + "' AS hostile");
            browser.open(pageUrl(0, "sessions"));
            browser.page().click(".sql-text:has-text('<script>')");
            assertThat(browser.clippedText()).isEmpty();
        }
        browser.open(pageUrl(0, "query"));
        browser.runQuery("SELECT `" + HOSTILE_VALUES.get(0) + HOSTILE_VALUES.get(3) + "`");
        awaitText("Unknown column '" + HOSTILE_VALUES.get(0));
        assertThat(browser.clippedText()).isEmpty();
        assertThat(browser.problems()).allMatch(browserError -> browserError.contains("status of 400"));
    }

    @Test
    void aTableIsCreatedFilledAndEmptiedByClicking() {
        browser.open(pageUrl(0, "query"));
        browser.runQuery("CREATE TABLE shop.notes (id INT PRIMARY KEY AUTO_INCREMENT, note TEXT)");
        button("Run it as a write").click();
        awaitText("0 rows affected");
        browser.open(pageUrl(0, "data/shop/notes"));
        button("Insert row").click();
        browser.field("note").fill("buy milk");
        confirm("Insert");
        cell("buy milk").click();
        button("Delete selected row").click();
        assertThat(browser.page().getByRole(AriaRole.DIALOG).textContent()).contains("buy milk");
        assertThat(button("Delete").isDisabled()).isTrue();
        browser.field("Type notes to confirm").fill("notes");
        confirm("Delete");
        awaitText("The table is empty");
        assertThat(button("Delete selected row").isDisabled()).isTrue();
    }

    @Test
    void filterSurvivesAReloadAndIsShownAsACommand() {
        browser.open(pageUrl(0, "data/shop/customers"));
        browser.field("Column").selectOption("name");
        browser.field("Operator").selectOption("starts");
        browser.field("Value").fill("Br");
        button("Filter").click();
        browser.page().reload();
        cell("Bram").waitFor();
        assertThat(cell("Ada").count()).isZero();
        button("Show as command").click();
        assertThat(browser.field("Command").textContent()).contains("WHERE `name` LIKE :value", "-p value='Br%'");
    }

    @Test
    void longValueIsFetchedInFullForEditing() throws SQLException {
        execute(
                "CREATE TABLE letters (id BINARY(2) PRIMARY KEY, body TEXT)",
                "INSERT INTO letters VALUES (0xfbff, REPEAT('x', 9000))");
        browser.open(pageUrl(0, "data/shop/letters"));
        browser.page().dblclick("[role=gridcell]:has-text('9.0 kB')");
        Locator body = browser.page().locator("dialog textarea");
        assertThat(body.inputValue()).hasSize(9000);
        body.fill("short");
        confirm("Keep");
        button("Save").click();
        awaitText("Saved (transaction");
        cell("short").waitFor();
    }

    @Test
    void queryLinkCarriesSqlDatabaseAndParameters() {
        browser.open(pageUrl(0, "%E0%A")); // A truncated percent-encoding.
        awaitText("Page not found");
        browser.open(pageUrl(0, "query"));
        browser.open(pageUrl(0, "query?database=shop&:id=2&sql=SELECT+name+FROM+customers+WHERE+id+%3D+:id"));
        button("Run").click();
        cell("Bram").waitFor();
        button("Explain").click();
        cell("SIMPLE").waitFor();
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void aFollowerBecomesLeaderAndIsDrainedAndResumedByClicking() {
        int follower = cluster.follower().index();
        String name = "node" + (follower + 1);
        cluster.nodes().forEach(node -> openHealthyOverview(node.index()));
        browser.open(pageUrl((follower + 1) % cluster.nodes().size(), "nodes/" + name));
        button("Make leader").click();
        button("Switch over").click();
        browser.page().locator(".page-header .badge").getByText("Leader").waitFor();
        assertThat(cluster.leader().index()).isEqualTo(follower);

        String other = "node" + ((follower + 1) % cluster.nodes().size() + 1);
        cluster.awaitHealthy();
        openHealthyOverview(follower);
        browser.open(pageUrl(follower, "nodes/" + other));
        button("Drain").click();
        confirm("Drain");
        browser.page().locator(".page-header .badge").getByText("Drained").waitFor();
        button("Resume").click();
        confirm("Resume");
        browser.page().locator(".page-header .badge").getByText("Follower").waitFor();
        browser.open(pageUrl(follower, "events"));
        awaitText("A drain of " + other + " was requested");
        awaitText("The drain of " + other + " was ended");
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void createdApiTokenIsListedUntilItIsRevoked() throws IOException {
        browser.open(pageUrl(0, "settings?view=secrets"));
        button("New API token").click();
        browser.field("Name").fill("dashboard");
        browser.field("Valid for days").fill("7");
        confirm("Create");
        awaitText("It is shown only once");
        browser.page().keyboard().press("Escape");

        Locator row =
                browser.page().getByRole(AriaRole.ROW).filter(new Locator.FilterOptions().setHasText("dashboard"));
        assertThat(row.innerText()).contains("by root", "read").containsPattern("in [67] d");
        assertAccessibleAndNotClipped();

        row.locator(button("Revoke")).click();
        typeNameAndConfirm("Revoke");
        row.waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.DETACHED));
        assertThat(browser.problems()).isEmpty();
    }

    @Test
    void theFirstPageIsSmall() {
        browser.open(pageUrl(0, "overview"));
        browser.page().context().newCDPSession(browser.page()).send("Network.clearBrowserCache");
        browser.page().reload();
        browser.awaitLoaded();
        Object bytes = browser.page()
                .evaluate("performance.getEntries().reduce((sum, one) => sum + (one.transferSize ?? 0), 0)");
        assertThat(bytes)
                .isInstanceOfSatisfying(
                        Number.class, size -> assertThat(size.intValue()).isBetween(50_000, 300_000));
    }

    @Test
    void ordinaryAccountGetsOnlyThePagesOfItsData() throws SQLException {
        execute("CREATE USER clerk IDENTIFIED BY 'x'", "GRANT SELECT ON shop.* TO clerk");
        try {
            browser.submitLogin(pageUrl(0, ""), "clerk", "x");
            awaitText("customers");
            assertThat(browser.page().locator("nav[aria-label=Pages] a").allInnerTexts())
                    .containsExactly("Data", "Query", "Sessions", "Statements");
            browser.open(pageUrl(0, "backups"));
            awaitText("Your account is not allowed to open this page");
            browser.open(pageUrl(0, "statements"));
            browser.open(pageUrl(0, "sessions"));
            awaitText("visible to your account");
            assertThat(browser.problems()).isEmpty();
        } finally {
            browser.logIn(pageUrl(0, ""));
        }
    }

    @Test
    void runningOperationFitsAPhone() throws IOException {
        browser.open(pageUrl(0, "sessions"));
        browser.page().locator(".cluster-status .status").waitFor();
        browser.page().evaluate("""
                async () => {
                  const { live } = await import(new URL('api.js', document.querySelector('script[type=module]').src));
                  const operation = { id: 'x', title: 'Preview transaction 123456', state: 'running', percent: 50 };
                  operation.startedAt = '2100-01-01T00:00:00Z'; // The list keeps only the newest operations.
                  live.set((before) => ({ ...before, operations: [operation] }));
                }""");
        browser.page().locator(".operations").waitFor();
        assertAccessibleAndNotClipped();
    }
}
