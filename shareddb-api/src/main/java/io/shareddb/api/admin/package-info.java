/** The types that all admin services share. The subpackages hold the services, and none of them depends on HTTP. */
@ApiStatus.Internal
@NullMarked
package io.shareddb.api.admin;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
