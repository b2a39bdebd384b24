package io.shareddb.api.admin.query;

import com.fasterxml.jackson.annotation.JsonIgnore;

/**
 * A column of a result.
 *
 * @param name as it was selected
 * @param type as the engine writes it, for example {@code bigint unsigned}; {@link ColumnForm} depends on it
 */
record Column(String name, String type) {
    @JsonIgnore
    ColumnForm form() {
        return ColumnForm.of(type);
    }
}
