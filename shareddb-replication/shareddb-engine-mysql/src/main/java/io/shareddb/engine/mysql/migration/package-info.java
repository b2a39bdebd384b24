/**
 * The live import of a server that the cluster does not manage. Start at {@link MySqlImport}. It runs outside the
 * nodes, as a client of both the {@link Source} and the {@link Target}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.migration;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
