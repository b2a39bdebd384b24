package io.shareddb.engine.check;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A row in human-readable form. Long values are truncated, and binary values are shown in hexadecimal.
 *
 * @param key the values of the primary key by column name, or of all columns if the table has no primary key
 * @param values the values of the remaining columns
 */
public record RowSample(Map<String, @Nullable String> key, Map<String, @Nullable String> values) {}
