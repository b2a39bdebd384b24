/**
 * Rows in and out of an engine in pieces of bounded size, however long a value is. Start at
 * {@link io.shareddb.engine.mysql.client.BulkConnection}.
 */
@NullMarked
package io.shareddb.engine.mysql.client;

import org.jspecify.annotations.NullMarked;
