/**
 * Streams rows to and from an engine in chunks of bounded size, regardless of the length of their values. Start at
 * {@link io.shareddb.engine.mysql.client.BulkConnection}.
 */
@NullMarked
package io.shareddb.engine.mysql.client;

import org.jspecify.annotations.NullMarked;
