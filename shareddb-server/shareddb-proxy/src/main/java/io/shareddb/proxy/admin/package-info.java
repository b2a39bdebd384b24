/** The limits on the management API's JDBC sessions, which all SQL families share. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
