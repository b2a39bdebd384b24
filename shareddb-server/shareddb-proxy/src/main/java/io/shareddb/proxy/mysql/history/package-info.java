/**
 * The data that a node keeps alongside its log: the transaction history index, transaction origins and commit outcomes.
 */
@NullMarked
package io.shareddb.proxy.mysql.history;

import org.jspecify.annotations.NullMarked;
