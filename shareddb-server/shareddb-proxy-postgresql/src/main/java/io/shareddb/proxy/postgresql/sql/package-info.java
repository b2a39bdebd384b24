/** Classifies SQL text by its tokens. Start at {@link io.shareddb.proxy.postgresql.sql.Classifier}. */
@NullMarked
package io.shareddb.proxy.postgresql.sql;

import org.jspecify.annotations.NullMarked;
