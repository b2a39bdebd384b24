package io.shareddb.engine.history.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.shareddb.engine.history.changes.TransactionOverview;
import io.shareddb.engine.history.changes.TransactionOverview.LoggedStatement;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistoryFilterTest {
    @ParameterizedTest
    @CsvSource({
        "DROP TABLE item, true",
        "DROP TABLE `shop`.`item`, true",
        "CREATE TABLE item(id INT), true",
        "DROP TABLE items, false",
        "DROP TABLE order_item, false",
        "DROP TABLE itemé, false"
    })
    void statementMatchesATableOnlyByItsWholeName(String statement, boolean expected) {
        assertThat(matchesShopItem("shop", statement)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "other, DROP TABLE item, false",
        "other, DROP TABLE shop . `item`, true",
        "other, DROP TABLE workshop.item, false",
        "shop, DROP TABLE other.item, false",
        "shop, DROP TABLE `other`.`item`, false",
        "shop, RENAME TABLE other.item TO `item`, true",
        "'', DROP TABLE `shop`.`item`, true"
    })
    void statementMatchesATableOnlyInItsDatabase(String database, String statement, boolean expected) {
        assertThat(matchesShopItem(database, statement)).isEqualTo(expected);
    }

    private static boolean matchesShopItem(String database, String statement) {
        HistoryFilter filter =
                new HistoryFilter(Optional.of("shop.item"), Optional.empty(), Optional.empty(), Optional.empty());
        TransactionOverview transaction = new TransactionOverview(
                1, 0, "0-1-1", 0, List.of(), List.of(new LoggedStatement(database, statement)), true);
        return filter.matches(transaction);
    }
}
