/** Identities of transactions and positions in the history, whatever engine wrote them. */
@NullMarked
package io.shareddb.log.position;

import org.jspecify.annotations.NullMarked;
