/** The rules for commits and for lost connections, as functions without I/O. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.proxy.mysql.policy;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
