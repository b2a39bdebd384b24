/**
 * The operator's own connections to an engine. {@link io.shareddb.engine.mysql.client.AdminSession} runs short
 * statements through JDBC. {@link io.shareddb.engine.mysql.client.BulkConnection} streams rows in chunks of bounded
 * size, regardless of the length of their values.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.engine.mysql.client;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
