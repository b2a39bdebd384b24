/** The base of both HTTP servers: listeners, TLS detection, routing and error responses. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.http;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
