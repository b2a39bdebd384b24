/** Authenticates HTTP requests, and enforces their idempotency keys. */
@NullMarked
package io.shareddb.api.http.auth;

import org.jspecify.annotations.NullMarked;
