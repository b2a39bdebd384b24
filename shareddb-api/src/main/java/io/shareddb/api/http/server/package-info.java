/**
 * The HTTP server for administrators and their tools. Start at {@link io.shareddb.api.http.server.ManagementServer}.
 */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.http.server;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
