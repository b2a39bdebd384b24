package io.shareddb.api.admin.query;

import io.shareddb.engine.sql.ColumnFormat;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * A column of a result set.
 *
 * @param name the column label in the query
 * @param type the engine's type name, for example {@code bigint unsigned}; determines the {@link ColumnFormat}
 */
record Column(String name, String type) {
    @JsonIgnore
    ColumnFormat form() {
        return ColumnFormat.of(type);
    }
}
