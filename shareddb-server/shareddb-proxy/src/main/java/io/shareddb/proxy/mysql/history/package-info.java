/** What a node keeps beside its log: the index of the history, origins of transactions, outcomes of commits. */
@NullMarked
package io.shareddb.proxy.mysql.history;

import org.jspecify.annotations.NullMarked;
