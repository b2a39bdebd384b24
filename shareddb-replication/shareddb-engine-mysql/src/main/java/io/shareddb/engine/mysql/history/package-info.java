/**
 * Decodes the binlog events of the transaction history, and undoes row changes. Start at {@link BinlogDecoder}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.history;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
