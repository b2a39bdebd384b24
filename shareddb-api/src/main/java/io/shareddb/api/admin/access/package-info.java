/** Credentials: API tokens, browser sessions, database logins and the local token. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin.access;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
