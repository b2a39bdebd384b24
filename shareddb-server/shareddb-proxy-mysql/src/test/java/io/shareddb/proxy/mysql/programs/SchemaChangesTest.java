package io.shareddb.proxy.mysql.programs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaChangesTest {
    private long nanos;
    private final SchemaChanges changes = new SchemaChanges(() -> nanos);

    private SchemaChanges.Reading readAfter(Duration delay, String... objects) {
        nanos += delay.toNanos();
        return new SchemaChanges.Reading(Set.of(objects), nanos++);
    }

    @Test
    void ddlOnAnotherTableKeepsAReading() {
        SchemaChanges.Reading reading = readAfter(SchemaChanges.SETTLING_TIME, "orders", "audit");

        changes.onStatement("ALTER TABLE shop.orders_2026 ADD note TEXT");

        assertThat(changes.isCurrent(reading)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ALTER TABLE `shop`.`ORDERS` ADD note TEXT",
                "CREATE TRIGGER late BEFORE DELETE ON \"orders\" FOR EACH ROW DO 1",
                "CREATE TABLE items (id INT, FOREIGN KEY (id) REFERENCES/*!50000orders*/(id))",
                "RENAME TABLE fresh TO orders",
                "DROP TRIGGER audit",
                "DROP DATABASE shop"
            })
    void ddlThatConcernsAnObjectOutdatesItsReading(String sql) {
        SchemaChanges.Reading reading = readAfter(SchemaChanges.SETTLING_TIME, "orders", "audit");

        changes.onStatement(sql);

        assertThat(changes.isCurrent(reading)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"bücher", "order items", "a`b", "2026", "_old", "a$b"})
    void anyDdlOutdatesAnUnusualName(String name) {
        SchemaChanges.Reading reading = readAfter(SchemaChanges.SETTLING_TIME, name);

        changes.onStatement("DROP TABLE other");

        assertThat(changes.isCurrent(reading)).isFalse();
    }

    @Test
    void readingDirectlyAfterDdlIsRepeatedOnce() {
        changes.onStatement("ALTER TABLE orders ADD note TEXT");
        SchemaChanges.Reading early = readAfter(Duration.ofMillis(1), "orders");
        assertThat(changes.isCurrent(early)).isTrue();

        SchemaChanges.Reading settled = readAfter(SchemaChanges.SETTLING_TIME, "orders");

        assertThat(changes.isCurrent(early)).isFalse();
        assertThat(changes.isCurrent(settled)).isTrue();
    }
}
