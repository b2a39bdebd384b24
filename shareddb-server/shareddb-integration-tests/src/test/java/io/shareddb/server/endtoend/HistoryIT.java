package io.shareddb.server.endtoend;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.shareddb.junit.SharedDbTest;
import io.shareddb.junit.TestCluster;
import io.shareddb.junit.internal.Engines;
import io.shareddb.server.endtoend.ApiClient.Response;
import io.shareddb.testing.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests reading and undoing transactions of the history over HTTP. */
@SharedDbTest(nodes = 1, exclusive = true) // The test counts the rows of the whole history.
@Tag(Tags.CI)
class HistoryIT {

    @Test
    void transactionIsShownWithItsRowsAndCanBeUndone(TestCluster cluster) throws Exception {
        ApiClient api = new ApiClient(cluster.leader().adminPort());
        try (Connection connection = cluster.leader().connect("shop", "&createDatabaseIfNotExist=true");
                Statement statement = connection.createStatement()) {
            statement.execute(
                    "CREATE TABLE goods (id INT PRIMARY KEY, name VARCHAR(20), price DECIMAL(9,2), raw VARBINARY(9),"
                            + " twice DECIMAL(10,2) AS (price * 2))");
            statement.execute(
                    "INSERT INTO goods (id, name, price, raw) VALUES (1, 'lamp', 89, X'00FF'), (2, 'rug', 120.5, NULL),"
                            + " (3, NULL, NULL, '')");
            List<String> before = rows(statement);
            statement.execute("UPDATE goods SET price = 0, name = CONCAT(name, '!')");
            String mistake = latestSeq(api, "?kind=update");
            statement.execute("DELETE FROM goods WHERE id = 2");
            String deletion = latestSeq(api, "?table=shop.goods");

            JsonNode details = api.get("/v1/transactions/" + mistake).json();
            assertThat(details.path("tables").toString())
                    .isEqualTo("[{\"name\":\"shop.goods\",\"inserted\":0,\"updated\":3,\"deleted\":0}]");
            assertThat(details.path("changes").path(0).path("before").toString())
                    .isEqualTo("[1,\"lamp\",\"89.00\",{\"base64\":\"AP8=\"},\"178.00\"]");

            Response refused = api.send("POST", "/v1/transactions/" + mistake + "/undo", "{}");
            assertThat(refused.status()).isEqualTo(409); // One of the updated rows was deleted.
            assertThat(refused.json().path("code").asText()).isEqualTo("changed-since");
            JsonNode preview = undo(api, deletion, "?dryRun=true");
            assertThat(preview.path("allowed").asBoolean()).isTrue();
            assertThat(rows(statement)).hasSize(2);

            undo(api, deletion, "");
            undo(api, mistake, "");
            assertThat(rows(statement)).isEqualTo(before);
            undo(api, latestSeq(api, ""), ""); // Undoes the previous undo.
            assertThat(rows(statement)).isNotEqualTo(before).hasSize(3);

            statement.execute("CREATE TABLE films (id INT PRIMARY KEY, content LONGBLOB)");
            statement.execute("INSERT INTO films VALUES (1, ''), (2, REPEAT('x', 5000000))");
            String large = "/v1/transactions/" + latestSeq(api, "?table=shop.films&kind=insert");
            assertThat(api.get(large).json().path("complete").asBoolean(true)).isFalse();
            assertThat(api.send("POST", large + "/undo", "{}").text()).contains("too large");
        }
        assertThat(api.get("/v1/transactions/999999").status()).isEqualTo(404);
        assertThat(api.get("/v1/transactions?range=soon").status()).isEqualTo(400);
        long rows = 0;
        for (JsonNode bucket :
                api.get("/v1/transactions/histogram?range=1h").json().path("buckets")) {
            rows += bucket.path("updated").asLong();
        }
        assertThat(rows).isEqualTo(9);
    }

    private static JsonNode undo(ApiClient api, String seq, String query) throws Exception {
        Response response = api.send("POST", "/v1/transactions/" + seq + "/undo" + query, "{}");
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json();
    }

    private static String latestSeq(ApiClient api, String query) throws Exception {
        Response response = api.get("/v1/transactions" + query);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.json().path("items").path(0).path("seq").asText();
    }

    private static List<String> rows(Statement statement) throws SQLException {
        return Engines.column(
                statement, "SELECT CONCAT_WS('|', id, name, price, HEX(raw), twice) FROM goods ORDER BY id");
    }
}
