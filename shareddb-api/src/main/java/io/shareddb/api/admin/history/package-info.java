/** Undoes the row changes of a committed transaction. */
@NullMarked
package io.shareddb.api.admin.history;

import org.jspecify.annotations.NullMarked;
