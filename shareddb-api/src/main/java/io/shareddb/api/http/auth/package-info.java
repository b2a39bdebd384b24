/** Authenticates HTTP requests, and enforces their idempotency keys. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.http.auth;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
