package io.shareddb.api.admin.query;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.shareddb.engine.sql.ColumnFormat;

/**
 * A column of a result set.
 *
 * @param name the column label in the query
 * @param type the engine's type name, for example {@code bigint unsigned}; determines the {@link ColumnFormat}
 */
record Column(String name, String type) {
    @JsonIgnore
    ColumnFormat format() {
        return ColumnFormat.of(type);
    }
}
