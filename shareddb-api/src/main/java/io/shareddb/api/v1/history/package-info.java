/** The endpoints for the transaction history and the change stream. */
@NullMarked
package io.shareddb.api.v1.history;

import org.jspecify.annotations.NullMarked;
