package io.shareddb.engine.mysql.dump;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaObjectTest {
    @ParameterizedTest
    @ValueSource(strings = {"`e`", "`a`` PRESERVE DISABLE ON SLAVE`", "\"a` PRESERVE ENABLE\""})
    void nameOfAnEventIsNotItsState(String name) {
        String sql = "CREATE EVENT " + name + " ON SCHEDULE EVERY 1 DAY ON COMPLETION NOT PRESERVE %s DO DO 1";
        SchemaObject event = new SchemaObject(SchemaObject.Kind.EVENT, "d", "e", "e", "", sql.formatted("ENABLE"));

        assertThat(event.withState(false).sql()).isEqualTo(sql.formatted("DISABLE"));
        assertThat(event.hasUnknownState()).isFalse();
        assertThat(event.withSql(sql.formatted("DISABLE ON SLAVE")).hasUnknownState())
                .isTrue();
    }
}
