/** Engine-independent transaction identifiers and positions in the transaction history. */
@NullMarked
package io.shareddb.log.position;

import org.jspecify.annotations.NullMarked;
