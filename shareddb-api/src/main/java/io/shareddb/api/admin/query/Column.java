package io.shareddb.api.admin.query;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * A column of a result set.
 *
 * @param name the column label in the query
 * @param type the engine's type name, for example {@code bigint unsigned}; determines the {@link ColumnForm}
 */
record Column(String name, String type) {
    @JsonIgnore
    ColumnForm form() {
        return ColumnForm.of(type);
    }
}
