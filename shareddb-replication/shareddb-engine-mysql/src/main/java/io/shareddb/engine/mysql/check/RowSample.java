package io.shareddb.engine.mysql.check;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row for people. Long values are shortened, and values that are not text are hexadecimal.
 *
 * @param key values of the primary key by column; of all columns if there is none
 * @param values of the other columns
 */
public record RowSample(Map<String, @Nullable String> key, Map<String, @Nullable String> values) {}
