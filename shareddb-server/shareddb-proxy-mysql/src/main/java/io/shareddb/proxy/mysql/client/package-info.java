/**
 * The data that all parts of a session share: its client connection, identity and memory, and the registry of
 * sessions. Start at {@link io.shareddb.proxy.mysql.client.Session}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.client;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
