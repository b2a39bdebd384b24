/**
 * The data that a node keeps alongside its log: the transaction history index, transaction origins and commit outcomes.
 */
@NullMarked
package io.shareddb.engine.history;

import org.jspecify.annotations.NullMarked;
