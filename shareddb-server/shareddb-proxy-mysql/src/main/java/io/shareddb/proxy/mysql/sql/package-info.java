/**
 * Classifies statements from their text alone: where a statement may run, which state it leaves in its session, and
 * whether it can commit. An unknown statement runs on the leader and is assumed to commit. Start at
 * {@link io.shareddb.proxy.mysql.sql.StatementClassifier}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.sql;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
