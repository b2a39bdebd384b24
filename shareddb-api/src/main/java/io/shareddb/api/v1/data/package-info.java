/** The endpoints for databases, tables, rows and queries. */
@NullMarked
package io.shareddb.api.v1.data;

import org.jspecify.annotations.NullMarked;
