/** Reads and changes databases, tables and rows through JDBC. */
@NullMarked
package io.shareddb.api.admin.query;

import org.jspecify.annotations.NullMarked;
