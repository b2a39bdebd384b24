/** The endpoints for logins, API tokens, secrets and the audit log. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.v1.security;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
