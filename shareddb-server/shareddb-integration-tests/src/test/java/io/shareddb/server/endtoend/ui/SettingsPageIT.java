package io.shareddb.server.endtoend.ui;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.WaitForSelectorState;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.TestNode;
import io.shareddb.junit.internal.Poll;
import io.shareddb.server.endtoend.ApiClient;
import io.shareddb.server.endtoend.Browser;
import io.shareddb.server.endtoend.InBrowser;
import io.shareddb.server.endtoend.OnFeatureCluster;
import io.shareddb.testing.Tags;
import java.io.IOException;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the settings, secrets, API tokens and the audit log in a browser. */
@OnFeatureCluster
@InBrowser
class SettingsPageIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String SETTING = "MAX_UNAUTHENTICATED";

    private final String name = "ui-" + UUID.randomUUID().toString().substring(0, 8);

    @BeforeEach
    void awaitHealthy(TestCluster cluster) {
        cluster.awaitHealthy();
    }

    @AfterEach
    void cleanUp(TestCluster cluster) throws Exception {
        cluster.leader().send("PATCH", "/v1/settings", "{\"" + SETTING + "\": null}");
        for (JsonNode token : api(cluster).get("/v1/tokens").json().path("items")) {
            if (token.path("name").asText().startsWith(name)) {
                cluster.leader().send("DELETE", "/v1/tokens/" + token.path("id").asText(), "");
            }
        }
        cluster.leader().send("DELETE", "/v1/secrets/" + name, "");
    }

    private static ApiClient api(TestCluster cluster) {
        return new ApiClient(cluster.leader().adminPort(), ApiClient.basic(cluster.user(), cluster.password()));
    }

    private static void open(Browser browser, TestNode node, String view) {
        browser.logIn(Browser.baseUrl(node));
        browser.open(Browser.baseUrl(node) + view);
    }

    private static void save(Browser browser) {
        browser.button("Review and save").click();
        browser.confirm("Save");
        browser.page().locator("dialog").waitFor(new Locator.WaitForOptions().setState(WaitForSelectorState.DETACHED));
    }

    private static void assertSourceOnAllNodes(TestCluster cluster, String source) throws Exception {
        for (TestNode node : cluster.nodes()) {
            ApiClient api = new ApiClient(node.adminPort(), api(cluster).authorization());
            assertThat(api.get("/v1/settings?here=true").json().findParents("source"))
                    .filteredOn(setting -> setting.path("name").asText().equals(SETTING))
                    .extracting(setting -> setting.path("source").asText())
                    .containsExactly(source);
        }
    }

    private static String queryValue(TestCluster cluster, String sql) throws SQLException {
        try (Connection connection = cluster.leader().connect("");
                Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            assertThat(rows.next()).isTrue();
            return rows.getString(1);
        }
    }

    private static void awaitAuditEntries(TestCluster cluster, int count, String pattern) {
        String sql = "SELECT COUNT(*) FROM shareddb.audit WHERE entry LIKE '%" + pattern + "%'";
        Poll.until(
                count + " entries like " + pattern,
                TIMEOUT,
                () -> queryValue(cluster, sql).equals("" + count));
    }

    @Test
    void editIsProtectedAndAnEmptiedSettingLeavesNoOverride(TestCluster cluster, Browser browser) throws Exception {
        open(browser, cluster.follower(), "settings");
        browser.expectStatus(400);
        browser.field(SETTING).fill("many");
        browser.button("Review and save").click();
        assertThat(browser.page().locator(".field.refused").innerText()).contains(SETTING, "Expected 1 to");

        browser.field(SETTING).fill("300");
        browser.page().getByRole(AriaRole.TAB).getByText("Access").click();
        browser.confirm("Keep editing");
        save(browser);
        assertSourceOnAllNodes(cluster, "cluster");

        browser.page().reload();
        browser.button("Reset " + SETTING).waitFor();
        browser.field(SETTING).fill("");
        save(browser);
        assertSourceOnAllNodes(cluster, "default");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void resetNamesTheNodeThatItDidNotReach(TestCluster cluster, Browser browser) throws Exception {
        TestNode down = cluster.follower();
        api(cluster).send("PATCH", "/v1/settings", "{'" + SETTING + "': '300'}");
        open(browser, cluster.leader(), "settings?text=" + SETTING);
        browser.checkAppearance("settings");
        try {
            down.kill();
            browser.awaitText("2 of 3 nodes");
            browser.button("Reset " + SETTING).click();
            browser.button("Review and save").click();
            browser.awaitText(down.name() + " is unreachable, and receives the change");
            browser.checkAppearance("settings-review");
            browser.confirm("Save");
            browser.awaitText("did not reach " + down.name());
            assertThat(browser.page().getByText("saved on all nodes").count()).isZero();
            browser.checkAppearance("settings-not-reached");
        } finally {
            down.start();
            cluster.awaitHealthy(TIMEOUT);
        }
    }

    @Test
    void secretIsNotOverwrittenByANewOneAndEveryReadIsAudited(TestCluster cluster, Browser browser) throws Exception {
        api(cluster).send("PUT", "/v1/secrets/" + name, "{'value': 'kept'}");
        open(browser, cluster.leader(), "settings?view=secrets");
        browser.expectStatus(409);
        browser.button("New secret").click();
        browser.field("Name").fill(name);
        browser.field("Value").fill("other");
        browser.confirm("Create");
        browser.awaitText("already exists");
        browser.confirm("Cancel");
        String versions = "SELECT COUNT(*) FROM shareddb.secrets WHERE name = '" + name + "'";
        assertThat(queryValue(cluster, versions)).isEqualTo("1");

        browser.field("Find a secret").fill(name);
        browser.button("Change " + name).click();
        browser.field("Value").fill("two\nlines");
        browser.confirm("Save");
        for (int read = 0; read < 2; read++) {
            browser.button("Show " + name).click();
            browser.confirm("Show");
            assertThat(browser.page().locator(".secret-value code").innerText()).isEqualTo("two\nlines");
            browser.confirm("Done");
        }
        awaitAuditEntries(cluster, 2, "GET /v1/secrets/" + name);
    }

    @Test
    void tokenWithoutExpirySurvivesLostResponses(TestCluster cluster, Browser browser) throws Exception {
        open(browser, cluster.leader(), "settings?view=secrets");
        browser.button("New API token").click();
        browser.field("Name").fill(name + " ü+");
        browser.field("Valid for days").fill("9999");
        browser.confirm("Create");
        browser.awaitText("Enter a whole number from 1 to 3,650");
        browser.field("Never expires").check();
        browser.loseNextResponse("POST", "**/v1/tokens");
        browser.confirm("Create");
        browser.awaitText("The outcome is unknown");
        browser.confirm("Create");
        browser.confirm("Done");
        String count =
                "SELECT COUNT(*) FROM shareddb.tokens WHERE name LIKE '" + name + "%' AND expires_millis IS NULL";
        assertThat(queryValue(cluster, count)).isEqualTo("1");

        browser.field("Find an API token").fill(name);
        browser.button("Revoke").click();
        browser.page().getByLabel("to confirm").fill(name + " ü+");
        browser.loseNextResponse("DELETE", "**/v1/tokens/*");
        browser.confirm("Revoke");
        browser.awaitText("The outcome is unknown");
        browser.confirm("Revoke");
        browser.awaitText("was revoked");
        assertThat(queryValue(cluster, count)).isEqualTo("0");
        awaitAuditEntries(cluster, 2, "Revoke token name=" + name + " ü+");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void longListOfTokensHasPagesAndASearch(TestCluster cluster, Browser browser) throws Exception {
        for (int i = 10; i < 35; i++) {
            cluster.leader().send("POST", "/v1/tokens", "{\"name\": \"" + name + "-" + i + "\"}");
        }
        api(cluster).send("PUT", "/v1/secrets/" + name, "{'value': 'x'}");
        open(browser, cluster.leader(), "settings?view=secrets");
        browser.field("Find an API token").fill(name);
        browser.field("Pages of API tokens").locator(browser.button("Next")).click();
        browser.awaitText("21 to 25 of 25");
        browser.checkAppearance("secrets");

        browser.field("Find an API token").fill(name + "-34");
        browser.awaitText(name + "-34");
        assertThat(browser.button("Revoke").count()).isOne();
        for (String dialog : List.of("New API token", "New secret")) {
            browser.button(dialog).click();
            browser.checkAppearance(dialog);
            browser.confirm("Cancel");
        }

        browser.button("Delete " + name).click();
        browser.page().getByLabel("to confirm").fill(name);
        browser.confirm("Delete");
        browser.awaitText(name + " was deleted");
        assertThat(queryValue(cluster, "SELECT COUNT(*) FROM shareddb.secrets WHERE name = '" + name + "'"))
                .isEqualTo("0");
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void addressCheckShowsItsErrorBesideTheField(TestCluster cluster, Browser browser) throws IOException {
        open(browser, cluster.leader(), "settings?view=access");
        browser.expectStatus(400);
        browser.field("Check an address").fill("localhost");
        browser.button("Check").click();
        browser.awaitText("Expected an IP address");
        browser.field("Check an address").fill("127.0.0.1");
        browser.button("Check").click();
        browser.awaitText("127.0.0.1 is allowed");
        browser.checkAppearance("access");
    }

    @Test
    void auditLogHasPagesASearchAndACompleteExport(TestCluster cluster, Browser browser) throws Exception {
        api(cluster).send("PUT", "/v1/secrets/" + name, "{'value': 'x'}");
        for (int i = 0; i < 60; i++) {
            cluster.leader().send("GET", "/v1/secrets/" + name, "");
        }
        awaitAuditEntries(cluster, 61, name);
        open(browser, cluster.leader(), "events?view=audit");

        browser.field("Search the audit log").fill("SECRET " + name);
        browser.button("Find").click();
        browser.awaitText("Export matches");
        browser.awaitLoaded();
        browser.button("Older").click();
        browser.page().reload();
        browser.awaitText("Page 2. This is the last page.");
        assertThat(browser.page().locator("tbody tr").allInnerTexts())
                .hasSize(11)
                .last()
                .asString()
                .contains("Store secret");
        browser.checkAppearance("audit");

        Download csv = browser.page()
                .waitForDownload(
                        () -> browser.page().getByText("Export matches").click());
        assertThat(csv.suggestedFilename()).isEqualTo("audit.csv");
        assertThat(Files.readAllLines(csv.path())).hasSize(62);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void engineSettingIsValidatedChangedAndReset(TestCluster cluster, Browser browser) throws Exception {
        String variable = "lock_wait_timeout";
        String query = "SELECT @@GLOBAL." + variable;
        String before = queryValue(cluster, query);
        open(browser, cluster.follower(), "settings?view=engine");
        browser.field("Find a setting").fill(variable);
        browser.expectStatus(400);

        browser.button("Change " + variable).click();
        browser.field("Value").fill("soon");
        browser.confirm("Save");
        assertThat(browser.page().locator(".field.refused").innerText()).contains("Expected");
        browser.field("Value").fill("1234");
        browser.confirm("Save");
        browser.awaitText("Set for all nodes");
        browser.checkAppearance("settings-engine");
        assertThat(queryValue(cluster, query)).isEqualTo("1234");
        awaitAuditEntries(cluster, 1, "Change engine settings " + variable + "=1234");

        browser.button("Reset " + variable).click();
        browser.confirm("Reset");
        browser.awaitText(variable + " was reset");
        assertThat(queryValue(cluster, query)).isEqualTo(before);
    }

    @Test
    @Tag(Tags.NIGHTLY)
    void pendingEngineSettingIsAppliedByARestartThatOutlastsAReload(TestCluster cluster, Browser browser)
            throws Exception {
        TestNode node = cluster.follower();
        open(browser, node, "settings?view=engine");
        browser.field("Find a setting").fill("back_log");
        browser.button("Change back_log").click();
        browser.field("Value").fill("77");
        browser.confirm("Save");
        browser.awaitText("Pending restart on node1, node2, node3");
        browser.page().reload();
        browser.awaitText("Pending restart on node1, node2, node3");
        browser.checkAppearance("settings-pending");

        browser.open(Browser.baseUrl(node) + "nodes");
        browser.button("Restart engines").click();
        browser.confirm("Restart");
        browser.awaitText("The operation continues");
        browser.page().reload();
        browser.checkAppearance("nodes-restart");

        Poll.until(
                "the restart has ended",
                TIMEOUT,
                () -> api(cluster)
                        .get("/v1/operations")
                        .json()
                        .path("items")
                        .valueStream()
                        .anyMatch(operation -> operation.path("kind").asText().equals("restart")
                                && operation.path("state").asText().equals("done")));
        assertThat(queryValue(cluster, "SELECT @@GLOBAL.back_log")).isEqualTo("77");
    }
}
