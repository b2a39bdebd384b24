/** Classifies SQL text by its tokens. Start at {@link io.shareddb.proxy.postgresql.sql.Classifier}. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.sql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
