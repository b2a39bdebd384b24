/** The node's own clients of its PostgreSQL proxy: API sessions, logins, initial data and password resets. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.postgresql.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
