/**
 * Decodes the binlog events of the transaction history, and undoes row changes. Start at {@link BinlogDecoder}.
 */
@NullMarked
package io.shareddb.engine.mysql.history;

import org.jspecify.annotations.NullMarked;
